package dev.palisade.cli.compare;

import dev.palisade.cli.base.CommandFailed;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.base.Reasons;
import dev.palisade.cli.rig.TemporaryFolder;
import dev.palisade.cli.rig.TiedProcesses;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** Gives each system one turn in a round, alone and with fresh data. Not thread-safe. */
final class Turns<S extends ComparedSystem> {
  /** Measures a system once, in an empty folder. */
  interface Turn<S> {
    void measure(S system, TemporaryFolder folder, Consumer<String> progress)
        throws IOException, InterruptedException;
  }

  private final GlobalOptions options;
  private final int rounds;
  private final List<S> contenders = new ArrayList<>();

  /** By their titles, in the order of the report. */
  private final Map<String, Participant> participants = new LinkedHashMap<>();

  Turns(GlobalOptions options, int rounds) {
    this.options = options;
    this.rounds = rounds;
  }

  void add(S contender) {
    contenders.add(contender);
    participants.put(contender.title(), Participant.of(contender));
  }

  void leaveOut(String title, String why) {
    participants.put(title, Participant.notRun(title, why));
  }

  List<S> contenders() {
    return List.copyOf(contenders);
  }

  List<Participant> participants() {
    return List.copyOf(participants.values());
  }

  /** Each round, from 1 on, starts with another system: the disk is fastest after a pause. */
  void round(int round, Turn<S> turn) throws IOException, InterruptedException {
    List<S> order = new ArrayList<>(contenders);
    Collections.rotate(order, 1 - round);
    for (S contender : order) {
      take(turn, contender, round);
    }
  }

  /**
   * Measures a system once. If it fails, it gets fresh data and a second chance, because on a busy
   * machine a leader may be lost while keys are written. After a second failure it is left out.
   */
  private void take(Turn<S> turn, S contender, int round) throws IOException, InterruptedException {
    Optional<String> failure = attempt(turn, contender, round);
    if (failure.isPresent()) {
      options.note(contender.title() + " failed and starts again: " + failure.get());
      failure = attempt(turn, contender, round);
    }
    if (failure.isPresent()) {
      String how = "failed twice in round %d of %d: %s".formatted(round, rounds, failure.get());
      options.note(contender.title() + " " + how);
      contenders.remove(contender);
      participants.computeIfPresent(
          contender.title(), (title, participant) -> participant.failed(how));
    }
  }

  /** Returns why it failed, if it did. */
  private Optional<String> attempt(Turn<S> turn, S contender, int round)
      throws IOException, InterruptedException {
    String prefix = "round " + round + " of " + rounds + ": " + contender.title();
    options.progress(prefix + " …");
    TemporaryFolder folder = TemporaryFolder.create();
    try {
      turn.measure(contender, folder, line -> options.progress(prefix + ": " + line));
      return Optional.empty();
    } catch (IOException | CommandFailed e) {
      String exitReason = TiedProcesses.exitReason(folder.path());
      return Optional.of(Reasons.of(e) + (exitReason.isEmpty() ? "" : " (" + exitReason + ")"));
    } finally {
      folder.close();
    }
  }
}
