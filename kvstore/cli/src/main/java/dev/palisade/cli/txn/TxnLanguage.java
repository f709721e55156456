package dev.palisade.cli.txn;

import dev.palisade.cli.base.LeaseId;
import dev.palisade.cli.output.BytesText;
import dev.palisade.client.FenceToken;
import dev.palisade.client.KeyRange;
import dev.palisade.client.Txn;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/**
 * Reads conditions and operations.
 *
 * <pre>
 * condition  = field "(" word flags ")" relation word | "live(" token ")" | "free(" word ")"
 * field      = "value" | "version" | "create" | "mod" | "lease"
 * relation   = "=" | "!=" | "&gt;" | "&lt;"
 * operations = operation { ";" operation }
 * operation  = "put" word word [lease] flags | "get" word flags | "del" word flags
 *            | "del-range" word word flags | "range" word word flags
 *            | "grant" word flags | "check" word | "release" token
 *            | "if" condition { "; and" condition } "; then" operations
 *              [ "; else" operations ] "; end"
 * </pre>
 *
 * <p>For example {@code value(a) = 1} and {@code put a 2; get b/ --prefix}. Words are as {@link
 * Words} says; a key in parentheses may be quoted too.
 *
 * @param form how keys and values are written
 * @param tokens reads {@code NAME:TOKEN}
 * @param warnings is told of text that is valid, but probably not what the user means
 */
public record TxnLanguage(
    BytesText form, Function<String, FenceToken> tokens, Consumer<String> warnings) {
  private static final String PARENTHESES =
      "\\s*\\(((?:'[^']*+'|\"(?:[^\"\\\\]++|\\\\.)*+\"|[^)'\"]++)++)\\)\\s*";
  private static final Pattern COMPARE =
      Pattern.compile(
          "\\s*(value|version|create|mod|lease)" + PARENTHESES + "(=|!=|>|<)\\s*(\\S.*?)\\s*",
          Pattern.DOTALL);
  private static final Pattern OF_FENCE =
      Pattern.compile("\\s*(live|free)" + PARENTHESES, Pattern.DOTALL);

  private static final class GrantFlags {
    @Option(names = "--holder")
    private String holder = "";

    @Option(names = "--lease", converter = LeaseId.Converter.class)
    private LeaseId lease = LeaseId.NONE;
  }

  private static final class RevisionFlag {
    @Option(names = {"--at-revision", "--rev"})
    private @Nullable Long revision;
  }

  /**
   * Reads one condition.
   *
   * @throws IllegalArgumentException if it is invalid
   */
  public Condition condition(String source) {
    Matcher ofFence = OF_FENCE.matcher(source);
    if (ofFence.matches()) {
      String name = one(ofFence.group(2), source).argument();
      return ofFence.group(1).equals("live")
          ? new Condition.Live(tokens.apply(name))
          : new Condition.Free(name);
    }
    Matcher matcher = COMPARE.matcher(source);
    if (!matcher.matches()) {
      throw new IllegalArgumentException(
          "invalid condition '"
              + source
              + "'; expected value(KEY) = WORD, or version(KEY), create(KEY), mod(KEY) or"
              + " lease(KEY) = NUMBER, with =, !=, > or <; or live(NAME:TOKEN) or free(FENCE)");
    }
    KeyRange keys = new OperationWords(Words.of(matcher.group(2)), form, source).keys();
    Txn.Operator relation =
        switch (matcher.group(3)) {
          case "=" -> Txn.Operator.EQUAL;
          case "!=" -> Txn.Operator.NOT_EQUAL;
          case ">" -> Txn.Operator.GREATER;
          default -> Txn.Operator.LESS;
        };
    Words.Word right = one(matcher.group(4), source);
    return switch (matcher.group(1)) {
      case "value" -> new Condition.Value(keys, relation, right.bytes(form));
      case "lease" -> new Condition.Lease(keys, relation, lease(right));
      case "version" -> number(keys, relation, Txn.Field.VERSION, right);
      case "create" -> number(keys, relation, Txn.Field.CREATE_REVISION, right);
      default -> number(keys, relation, Txn.Field.MOD_REVISION, right);
    };
  }

  private static Condition number(
      KeyRange keys, Txn.Operator relation, Txn.Field field, Words.Word right) {
    String text = right.number();
    try {
      return new Condition.Number(keys, relation, field, Long.parseLong(text));
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException(
          "invalid number '" + text + "'; versions and revisions are compared with numbers", e);
    }
  }

  private static Words.Word one(String text, String source) {
    List<Words.Word> words = Words.of(text);
    if (words.size() != 1 || words.getFirst().keyword().equals(";")) {
      throw new IllegalArgumentException(
          "'"
              + text
              + "' is not one word in: "
              + source
              + "; put quotes around spaces, and ; before 'and' or 'then'");
    }
    return words.getFirst();
  }

  /**
   * Reads operations that are separated by semicolons.
   *
   * @throws IllegalArgumentException if one is invalid
   */
  public List<Operation> operations(String source) {
    return new OperationList(this, source).read();
  }

  /** Reads one operation other than a nested transaction. */
  Operation operation(List<Words.Word> statement, String source) {
    String verb = statement.getFirst().keyword();
    OperationWords words = new OperationWords(statement.subList(1, statement.size()), form, source);
    return switch (verb) {
      case "put" -> put(words, source);
      case "get" ->
          statement.size() == 2
              ? new Operation.Get(words.required("KEY").bytes(form))
              : range(verb, words);
      case "range" -> range(verb, words);
      case "del", "del-range" -> delete(statement, words);
      case "grant" -> grant(words);
      case "check" -> new Operation.Check(words.name("FENCE"));
      case "release" -> new Operation.Release(tokens.apply(words.name("NAME:TOKEN")));
      default ->
          throw new IllegalArgumentException(
              "invalid operation '"
                  + source
                  + "'; expected put, get, del, del-range, range, grant, check, release or if, separated by ;");
    };
  }

  private Operation put(OperationWords words, String source) {
    Words.Word key = words.required("KEY");
    Words.Word value = words.required("VALUE");
    Words.Word lease = words.optional();
    if (List.of(key.keyword(), value.keyword()).contains("--ignore-value")) {
      String mistake =
          "'%s' takes --ignore-value as text; to keep the value, write: put KEY \"\" --ignore-value"
              .formatted(source);
      if (words.hasMore()) {
        throw new IllegalArgumentException(mistake);
      }
      warnings.accept(mistake); // Without flags, it is valid in released versions.
    }
    PutFlags flags = new PutFlags();
    words.flags(flags);
    if (lease != null) {
      // A short word such as 'bad' is the rest of a value without quotes, and no hexadecimal id.
      if (lease.number().matches("[a-zA-Z]+")) {
        throw new IllegalArgumentException(
            "invalid lease '%s' in '%s'; put quotes around a value with spaces, and ; after each operation"
                .formatted(lease.text(), source));
      }
      flags.attachTo(lease(lease));
    }
    return new Operation.Put(key.bytes(form), value.bytes(form), flags);
  }

  private static Operation range(String verb, OperationWords words) {
    RangeFlags flags = new RangeFlags();
    RevisionFlag past = new RevisionFlag();
    KeyRange keys = verb.equals("get") ? words.keys(flags, past) : words.between(flags, past);
    return new Operation.Range(verb, keys, flags, past.revision);
  }

  private Operation delete(List<Words.Word> statement, OperationWords words) {
    String verb = statement.getFirst().keyword();
    DeleteFlags flags = new DeleteFlags();
    KeyRange keys = verb.equals("del") ? words.keys(flags) : words.between(flags);
    flags.checkFirstKey(statement.get(1).bytes(form));
    return new Operation.Delete(verb, keys, flags.showsPrevious());
  }

  private static Operation grant(OperationWords words) {
    GrantFlags flags = new GrantFlags();
    String fence = words.name("FENCE", flags);
    return new Operation.Grant(fence, flags.holder, flags.lease);
  }

  private static LeaseId lease(Words.Word word) {
    try {
      return new LeaseId.Converter().convert(word.number());
    } catch (TypeConversionException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }
}
