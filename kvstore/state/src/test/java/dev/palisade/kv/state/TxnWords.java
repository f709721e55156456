package dev.palisade.kv.state;

import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Command.Guard;
import dev.palisade.kv.state.command.Command.KeyRange;
import dev.palisade.kv.state.command.Command.Txn;
import dev.palisade.kv.state.command.Condition;
import dev.palisade.kv.state.command.Dialect;
import dev.palisade.kv.state.command.Step;
import java.util.ArrayList;
import java.util.List;

/**
 * A transaction in golden scripts, with the syntax of the command line: {@code if value(a) = 1 and
 * version(b) = 0 then put a 2; get b else get a}. Conditions and {@code else} may be missing.
 */
final class TxnWords {
  private final List<String> words;
  private int at;

  private TxnWords(List<String> words) {
    this.words = words;
  }

  static Txn parse(List<String> words, List<Guard> guards) {
    TxnWords rest = new TxnWords(words);
    List<Condition> compares = new ArrayList<>();
    if (rest.skip("if")) {
      do {
        compares.add(rest.compare());
      } while (rest.skip("and"));
    }
    rest.skip("then");
    List<Step> success = rest.ops();
    List<Step> failure = rest.skip("else") ? rest.ops() : List.of();
    return new Command.Txn(new Step.Choice(compares, success, failure), guards, Dialect.FLAT);
  }

  private boolean skip(String word) {
    boolean isNext = at < words.size() && words.get(at).equals(word);
    at += isNext ? 1 : 0;
    return isNext;
  }

  /** The next word, without the semicolon that ends an operation. */
  private String next() {
    String word = words.get(at++);
    return word.endsWith(";") ? word.substring(0, word.length() - 1) : word;
  }

  private Condition compare() {
    String subject = next();
    int open = subject.indexOf('(');
    String field = subject.substring(0, open);
    byte[] key = ScriptedStore.bytes(subject.substring(open + 1, subject.length() - 1));
    Condition.Operator operator =
        switch (next()) {
          case "=" -> Condition.Operator.EQUAL;
          case "<>" -> Condition.Operator.NOT_EQUAL;
          case ">" -> Condition.Operator.GREATER;
          case "<" -> Condition.Operator.LESS;
          default -> throw new IllegalArgumentException("no such comparison in " + words);
        };
    String operand = next();
    return switch (field) {
      case "value" ->
          new Condition.Value(KeyRange.ofKey(key), operator, ScriptedStore.bytes(operand));
      case "version" -> number(key, operator, Condition.Field.VERSION, operand);
      case "revision" -> number(key, operator, Condition.Field.MOD_REVISION, operand);
      default -> throw new IllegalArgumentException("no such condition: " + subject);
    };
  }

  private static Condition number(
      byte[] key, Condition.Operator operator, Condition.Field field, String operand) {
    return new Condition.Number(KeyRange.ofKey(key), operator, field, Long.parseLong(operand));
  }

  private List<Step> ops() {
    List<Step> ops = new ArrayList<>();
    while (at < words.size() && !words.get(at).equals("else")) {
      String name = next();
      byte[] key = ScriptedStore.bytes(next());
      ops.add(
          switch (name) {
            case "put" ->
                new Step.Put(
                    key,
                    ScriptedStore.bytes(next()),
                    skip("for") ? Long.parseLong(next()) : 0,
                    false);
            case "get" -> new Step.Get(key);
            case "del" -> new Step.Delete(KeyRange.ofKey(key), false);
            default -> throw new IllegalArgumentException("no such operation: " + name);
          });
    }
    return ops;
  }
}
