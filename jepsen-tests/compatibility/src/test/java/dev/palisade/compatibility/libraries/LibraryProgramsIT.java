package dev.palisade.compatibility.libraries;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import dev.palisade.cli.local.TemporaryCluster;
import dev.palisade.cli.nodes.LocalClusterStart;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Programs that use the guards, the starter and the client of a release still do what they did. */
@Isolated("it sets system properties")
@Tag("long")
class LibraryProgramsIT {
  /** Cases of 0.1.0 to which 0.2.0 gave another meaning. No later release may need a switch. */
  private static final Map<String, String> SWITCHES =
      Map.of(
          "Buckets.anEncodedKeyMeetsTheTokenOfItsObject", "palisade.objects.keys=encoded",
          "Topics.aNewGroupStartsAfterRetention", "palisade.kafka.trust-gaps=true",
          "Topics.transactionsNeedNoAnnouncement", "palisade.kafka.trust-gaps=true",
          "Starter.withoutEndpointsAMethodJustRuns", "palisade.allow-unguarded=true",
          "Starter.aFinalMethodRunsWithinAGuardedOne", "palisade.allow-unguarded=true",
          "Waits.anOutageEndsAWait", "palisade.locks.fail-in-outage=true",
          "Waits.aLostPlaceEndsAWait", "palisade.locks.fail-in-outage=true",
          "Evictions.aKeyAndARemovalEvict", "palisade.members.evict-by-key=true");

  /** Cases that work as they are, with a part of their warning. */
  private static final Map<String, String> WARNINGS =
      Map.of(
          "Buckets.anUntidyPathMeansTheTidyOne", "shares its token",
          "Buckets.rightsOnAPrefixSufficeToReplaceAnObject", ".palisade-probe",
          "Topics.transactionsOutliveTheAnnouncement", "checkTopicsWith",
          "Starter.aPrivateMethodRunsWithinAGuardedOne", "no effect on a private method");

  @TempDir private static Path scratch;
  private static TemporaryCluster cluster;
  private static List<Program> programs = List.of();

  @BeforeAll
  static void startANodeAndCompile() throws Exception {
    Path command = Files.writeString(scratch.resolve("fence"), "#!/bin/sh\n");
    Files.setPosixFilePermissions(command, PosixFilePermissions.fromString("rwx------"));
    cluster = TemporaryCluster.create(1);
    cluster.configure("fence-command=" + command);
    assertThat(cluster.cluster().start(1)).isTrue();
    programs = ProgramLoader.loadAll(scratch);
    assertThat(programs)
        .extracting(Program::name)
        .containsAll(SWITCHES.keySet())
        .containsAll(WARNINGS.keySet());
    LocalClusterStart.awaitLeader(cluster.cluster(), Node.PATIENCE);
  }

  @AfterAll
  static void stopTheNode() {
    cluster.close();
  }

  @TestFactory
  Stream<DynamicTest> theProgramsOfEveryReleaseWork() {
    return programs.stream()
        .map(each -> dynamicTest(each.release() + " " + each.name(), () -> passes(each)));
  }

  @TestFactory
  Stream<DynamicTest> aProgramThatLacksItsSwitchIsToldOfIt() {
    return programs.stream()
        .filter(each -> switchOf(each).isPresent())
        .map(each -> dynamicTest(each.name(), () -> isTold(each, switchOf(each).orElseThrow())));
  }

  @TestFactory
  Stream<DynamicTest> aDoubtfulProgramGetsAWarning() {
    return programs.stream()
        .filter(each -> WARNINGS.containsKey(each.name()))
        .map(
            each ->
                dynamicTest(
                    each.name(),
                    () -> assertThat(passes(each)).contains(WARNINGS.get(each.name()))));
  }

  private static Optional<String> switchOf(Program program) {
    return Optional.ofNullable(
        program.release().equals("0.1.0") ? SWITCHES.get(program.name()) : null);
  }

  /** Returns its warnings. */
  private static String passes(Program program) throws Exception {
    Optional<String[]> property = switchOf(program).map(each -> each.split("=", 2));
    property.ifPresent(each -> System.setProperty(each[0], each[1]));
    try (Warnings warnings = new Warnings()) {
      Optional<Throwable> failure = run(program, () -> false);
      if (failure.isPresent()) {
        throw new AssertionError(
            program.name() + " of " + program.release() + " fails", failure.get());
      }
      return warnings.text();
    } finally {
      property.ifPresent(each -> System.clearProperty(each[0]));
    }
  }

  private static void isTold(Program program, String property) throws Exception {
    try (Warnings warnings = new Warnings()) {
      Optional<Throwable> failure = run(program, () -> warnings.text().contains(property));
      assertThat(failure).as("the failure of %s", program.name()).isPresent();
      assertThat(warnings.text() + failure.orElseThrow()).as(program.name()).contains(property);
    }
  }

  /** Interrupts the program once the test has seen enough: it may wait for ever. */
  private static Optional<Throwable> run(Program program, Supplier<Boolean> hasSeenEnough)
      throws Exception {
    Node node =
        new Node(
            cluster.cluster().file().node(1).clientEndpoint(),
            Files.createTempDirectory(scratch, "case"));
    FutureTask<Optional<Throwable>> task = new FutureTask<>(() -> program.run(node));
    Thread thread = Thread.ofPlatform().daemon().name(program.name()).start(task);
    try {
      Node.eventually()
          .alias(program.name() + " of " + program.release())
          .until(() -> task.isDone() || hasSeenEnough.get());
    } finally {
      thread.interrupt();
    }
    assertThat(thread.join(Node.PATIENCE)).as("%s ends", program.name()).isTrue();
    return task.get();
  }
}
