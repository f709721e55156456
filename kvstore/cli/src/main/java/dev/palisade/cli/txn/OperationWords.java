package dev.palisade.cli.txn;

import dev.palisade.cli.output.BytesText;
import dev.palisade.client.Bytes;
import dev.palisade.client.KeyRange;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/**
 * The words after a verb, or in the parentheses of a condition: first arguments, then flags. A word
 * in the place of a required argument is never a flag, so keys and values may begin with dashes.
 */
final class OperationWords {
  private final List<Words.Word> words;
  private final BytesText form;
  private final String source;
  private int next;

  /**
   * @param source the operation or condition, for errors
   */
  OperationWords(List<Words.Word> words, BytesText form, String source) {
    this.words = words;
    this.form = form;
    this.source = source;
  }

  boolean hasMore() {
    return next < words.size();
  }

  /** Takes an argument that the grammar calls by this name. */
  Words.Word required(String name) {
    if (!hasMore()) {
      throw new IllegalArgumentException(
          "'" + source + "' lacks its " + name + "; see 'palisade txn --help'");
    }
    return words.get(next++);
  }

  /** Takes an argument, unless the flags or the end come first. */
  Words.@Nullable Word optional() {
    return !hasMore() || words.get(next).keyword().startsWith("--") ? null : words.get(next++);
  }

  /** Takes a key and all flags: those of {@link KeyFlags}, and those of the targets. */
  KeyRange keys(Object... targets) {
    Words.Word key = required("KEY");
    KeyFlags keys = new KeyFlags();
    List<Object> all = new ArrayList<>(List.of(targets));
    all.add(keys);
    flags(all.toArray());
    return keys.range(key.bytes(form), null, form);
  }

  /** Takes an argument that is never hexadecimal, and the flags of the targets. */
  String name(String label, Object... targets) {
    String name = required(label).argument();
    flags(targets);
    return name;
  }

  /** Takes {@code FROM TO} and the flags of the targets. */
  KeyRange between(Object... targets) {
    Bytes from = required("FROM").bytes(form);
    Bytes toExclusive = required("TO").bytes(form);
    flags(targets);
    return KeyRange.between(from, toExclusive);
  }

  /** Takes the remaining words, and sets the annotated fields of the targets. */
  void flags(Object... targets) {
    if (!hasMore()) {
      return;
    }
    CommandSpec spec = CommandSpec.create();
    for (Object target : targets) {
      spec.addMixin(target.getClass().getName(), CommandSpec.forAnnotatedObject(target));
    }
    String[] flags = words.stream().skip(next).map(Words.Word::argument).toArray(String[]::new);
    try {
      new CommandLine(spec)
          .setCaseInsensitiveEnumValuesAllowed(true)
          .setExpandAtFiles(false)
          .parseArgs(flags);
    } catch (CommandLine.UnmatchedArgumentException e) {
      throw new IllegalArgumentException(
          "unexpected '%s' in '%s'; flags come last, and words with spaces need quotes"
              .formatted(e.getUnmatched().getFirst(), source),
          e);
    } catch (ParameterException e) {
      throw new IllegalArgumentException("in '" + source + "': " + e.getMessage(), e);
    }
  }
}
