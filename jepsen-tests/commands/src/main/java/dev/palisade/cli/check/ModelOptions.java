package dev.palisade.cli.check;

import dev.palisade.checker.format.HistoryFile;
import dev.palisade.checker.format.HistoryFormat;
import dev.palisade.checker.history.History;
import dev.palisade.checker.history.MalformedHistoryException;
import dev.palisade.checker.history.OpType;
import dev.palisade.checker.model.CasRegister.FailedCas;
import dev.palisade.checker.model.Model;
import dev.palisade.checker.model.Models;
import dev.palisade.checker.model.NilRead;
import dev.palisade.checker.value.Symbol;
import dev.palisade.checker.value.Unread;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options for the format and the model of the files. */
final class ModelOptions {
  /** The format of the files. */
  private enum Format {
    edn,
    jsonl,
    etcd,
    kv
  }

  /** What a failed compare-and-set proves. */
  private enum Failed {
    dropped,
    evidence
  }

  /** What a read of nil means. */
  private enum Nil {
    unknown,
    absent
  }

  @Option(
      names = "--model",
      paramLabel = "MODEL",
      description =
          "The object that the history describes; default: cas-register for etcd, key-value for"
              + " kv.")
  private @Nullable String name;

  @Option(
      names = "--format",
      paramLabel = "FORMAT",
      description = "One of: ${COMPLETION-CANDIDATES}. Default: what each file contains.")
  private @Nullable Format named;

  @Option(
      names = "--initial",
      paramLabel = "VALUE",
      description =
          "The value of a register before any write, in EDN (JSON for jsonl): 0, '\"text\"', or for"
              + " a multi-register also a map, '{:x 0 :y 0}' (default: nothing).")
  private @Nullable String initial;

  @Option(
      names = "--nil-read",
      paramLabel = "MEANING",
      description =
          "What a read that returns nil means: unknown (its answer was not recorded, as in Knossos)"
              + " or absent (there was no value). Default: absent for a model without --initial."
              + " Otherwise, a history whose verdict depends on the choice is undecided.")
  private @Nullable Nil nilRead;

  @Option(
      names = "--failed-cas",
      paramLabel = "WHAT",
      description =
          "What a failed compare-and-set proves: dropped (nothing) or evidence (the value was a"
              + " different one). Default: evidence for etcd if no failed one has an error, otherwise"
              + " dropped.")
  private @Nullable Failed failedCas;

  @Option(
      names = "--permits",
      paramLabel = "N",
      defaultValue = "1",
      description = "Permits of a semaphore, or the most holds of a reentrant mutex (default: 1).")
  private int permits = 1;

  /** The format of all files, if it was given. */
  Optional<HistoryFormat> format() {
    return Optional.ofNullable(named)
        .map(format -> HistoryFormat.valueOf(format.name().toUpperCase(Locale.ROOT)));
  }

  /**
   * The name of the model: the one that was given, or the format's.
   *
   * @throws IllegalArgumentException if there is neither
   */
  String modelName(HistoryFormat format) {
    if (name != null) {
      return name;
    }
    return switch (format) {
      case ETCD -> "cas-register";
      case KV -> "key-value";
      case EDN, JSONL ->
          throw new IllegalArgumentException(
              "--model is missing; expected one of "
                  + String.join(", ", Models.names())
                  + "; for transactions on lists, give --check serializable or another level");
    };
  }

  /** The name that was given, or another. */
  String modelNameOr(String otherwise) {
    return name == null ? otherwise : name;
  }

  /**
   * The model for a history.
   *
   * @throws IllegalArgumentException if there is none of that name, or an option is invalid
   */
  Model<?> model(HistoryFile file) {
    return modelNamed(modelName(file.format()), file);
  }

  /** The model that was given, or another. */
  Model<?> modelOr(String otherwise, HistoryFile file) {
    return modelNamed(modelNameOr(otherwise), file);
  }

  private Model<?> modelNamed(String chosen, HistoryFile file) {
    if (permits < 1) {
      throw new IllegalArgumentException("--permits is " + permits + "; expected at least 1");
    }
    boolean evidence =
        failedCas == null
            ? file.format() == HistoryFormat.ETCD && !hasFailedCasWithError(file.history())
            : failedCas == Failed.evidence;
    FailedCas failed = evidence ? FailedCas.EVIDENCE : FailedCas.DROPPED;
    Object value = initial == null ? null : parse(initial, file.format());
    // An object without an initial value begins as nil, so nil is one of its states.
    NilRead nil = nilRead == null && value == null ? NilRead.ABSENT : nilRead();
    return Models.named(chosen, new Models.Parameters(value, nil, failed, permits));
  }

  /** With an error, it may have failed for another reason than the value. */
  private static boolean hasFailedCasWithError(History history) {
    return IntStream.range(0, history.size())
        .filter(at -> history.type(at) == OpType.FAIL && history.f(at).equals("cas"))
        .anyMatch(at -> history.op(at).extra().containsKey("error"));
  }

  /** What a read of nil means. */
  NilRead nilRead() {
    return switch (nilRead) {
      case null -> NilRead.UNSPECIFIED;
      case unknown -> NilRead.UNKNOWN;
      case absent -> NilRead.ABSENT;
    };
  }

  private @Nullable Object parse(String text, HistoryFormat format) {
    String expected = "; expected a value in " + (format == HistoryFormat.JSONL ? "JSON" : "EDN");
    try {
      Object value = format.parseValue(text);
      if (value instanceof Symbol || Unread.within(value) != null) {
        throw new IllegalArgumentException(
            "--initial is '" + text + "'" + expected + ", such as 0 or '\"" + text + "\"'");
      }
      return value;
    } catch (MalformedHistoryException e) {
      throw new IllegalArgumentException(
          "--initial is '" + text + "', and " + e.reason() + expected, e);
    }
  }
}
