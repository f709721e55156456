package dev.palisade.cli.compare;

import dev.palisade.cli.base.CommandFailed;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.driver.Operation;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;

/**
 * A system in the report, measured or not.
 *
 * @param guarantees what an answer guarantees; empty if the system did not run
 * @param settings those that matter; empty if the system did not run
 * @param problem why it did not run, or did not finish
 */
record Participant(
    String title,
    String version,
    Map<Operation, String> guarantees,
    String settings,
    Optional<String> problem) {
  /** A system that runs. */
  static Participant of(ComparedSystem contender) {
    Map<Operation, String> guarantees = new EnumMap<>(Operation.class);
    contender.operations().forEach(each -> guarantees.put(each, contender.guarantee(each)));
    return new Participant(
        contender.title(), contender.version(), guarantees, contender.settings(), Optional.empty());
  }

  /** A system that cannot run here. */
  static Participant notRun(String title, String why) {
    return new Participant(title, "-", Map.of(), "", Optional.of("not run: " + why));
  }

  /** The same system, after it has failed. */
  Participant failed(String how) {
    return new Participant(title, version, guarantees, settings, Optional.of(how));
  }

  /** A peer that is not available is not an error; Palisade itself must have run. */
  void failIfPalisadeDid() {
    if (problem.isPresent() && title.startsWith(PalisadeContender.NAME)) {
      throw new CommandFailed(ExitCode.ERROR, title + " " + problem.get());
    }
  }

  /** What an answer of this system guarantees. */
  String guarantee(Operation operation) {
    return guarantees.getOrDefault(operation, "-");
  }
}
