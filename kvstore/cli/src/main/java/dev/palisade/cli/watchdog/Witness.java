package dev.palisade.cli.watchdog;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * A shell in the caller's process group, beside the command. It gets a signal that goes to the
 * whole group, such as Ctrl-C, but not one for {@code palisade lock} alone. It is not a JVM, so it
 * is left to kill the command after {@code killall -9 java}. Not thread-safe.
 */
final class Witness {
  /** Signals of one kind that follow each other so closely count as one. */
  private static final Duration SAME_SIGNAL = Duration.ofMillis(500);

  /** A trap interrupts {@code read}, which then fails as it does at the end of the input. */
  private static final String SCRIPT =
      """
      trap '' QUIT PIPE TSTP TTIN TTOU
      for name; do trap "trapped=yes; echo $name" "$name"; done
      end() {
        while [ $# -gt 0 ]; do
          if kill -s STOP "$1"; then
            end $(cat /proc/"$1"/task/*/children)
            kill -s KILL "$1"
          fi
          shift
        done
      }
      pids=
      while :; do
        trapped=
        if read -r line; then
          case $line in
          '?') echo . ;;
          *) pids=$line ;;
          esac
        elif [ -z "$trapped" ]; then
          break
        fi
      done
      end $pids
      """;

  private final Process shell;
  private final PrintStream questions;
  private final BufferedReader answers;
  private final Map<String, Deadline> seenUntil = new HashMap<>();

  /** Start it before this process ignores signals: a shell cannot trap those. */
  Witness() throws IOException {
    ProcessBuilder builder = new ProcessBuilder("/bin/sh", "-c", SCRIPT, "witness");
    PosixSignal.PASSED_ON.forEach(signal -> builder.command().add(signal.name()));
    shell = builder.redirectError(ProcessBuilder.Redirect.DISCARD).start();
    questions = new PrintStream(shell.getOutputStream(), true, US_ASCII);
    answers = shell.inputReader(US_ASCII);
  }

  ProcessHandle handle() {
    return shell.toHandle();
  }

  /** The processes to kill, with their descendants, if this process dies. */
  void leave(Collection<ProcessHandle> processes) {
    questions.print(
        processes.stream().map(each -> "" + each.pid()).collect(Collectors.joining(" ", "", "\n")));
  }

  /** Whether the group has just got this signal. */
  boolean hasSeen(PosixSignal signal) {
    ask();
    Deadline until = seenUntil.get(signal.name());
    return until != null && until.leftMillis() > 0;
  }

  /** Waits until its traps are set, and forgets the signals so far. */
  void reset() {
    ask();
    seenUntil.clear();
  }

  private void ask() {
    questions.print("?\n");
    try {
      String name;
      while ((name = answers.readLine()) != null && !name.equals(".")) {
        seenUntil.put(name, Deadline.now().plus(SAME_SIGNAL));
      }
    } catch (IOException killed) {
      seenUntil.clear(); // A signal too many is better than a lost one.
    }
  }
}
