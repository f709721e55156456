package dev.palisade.cli.etcd;

import dev.palisade.cli.base.CommandFailed;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.base.Reasons;
import dev.palisade.kv.server.NodeFailedException;
import dev.palisade.kv.server.bootstrap.BootstrapException;
import java.io.IOException;
import java.io.PrintStream;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.SequencedSet;

/** Collects what would stop a start, so that one run names all of it. */
final class Findings {
  /** A step of the start that may fail. */
  interface Check {
    void run() throws IOException;
  }

  /** The same with a result. */
  interface Attempt<T> {
    T run() throws IOException;
  }

  private final SequencedSet<String> texts = new LinkedHashSet<>();
  private boolean hasInvalidFlag;

  /** Notes the failure of a step; returns whether it passed. */
  boolean check(Check step) {
    return attempt(
            () -> {
              step.run();
              return true;
            })
        .isPresent();
  }

  /** The result of a step; empty after a failure, which it notes. */
  <T> Optional<T> attempt(Attempt<T> step) {
    try {
      return Optional.of(step.run());
    } catch (IllegalArgumentException | IOException | NodeFailedException | BootstrapException e) {
      add(e);
      return Optional.empty();
    }
  }

  void add(Exception failure) {
    hasInvalidFlag |= failure instanceof IllegalArgumentException;
    add(Reasons.of(failure));
  }

  void add(String text) {
    texts.add(text);
  }

  boolean isEmpty() {
    return texts.isEmpty();
  }

  boolean mention(String name) {
    return texts.stream().anyMatch(text -> text.contains("--" + name));
  }

  /**
   * Fails with all findings, if there are any.
   *
   * @throws IllegalArgumentException if a flag is among the causes
   */
  void requireNone() {
    if (!texts.isEmpty()) {
      throw failure(String.join(". Also: ", texts));
    }
  }

  /** The same, but each of several findings gets a line of its own. */
  void requireNone(PrintStream err) {
    if (texts.size() > 1) {
      texts.forEach(text -> err.println("error: " + text));
      throw failure("these %d errors would stop the start".formatted(texts.size()));
    }
    requireNone();
  }

  private RuntimeException failure(String text) {
    return hasInvalidFlag
        ? new IllegalArgumentException(text)
        : new CommandFailed(ExitCode.ERROR, text);
  }
}
