package dev.palisade.compatibility.libraries;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import dev.palisade.cli.local.TemporaryCluster;
import dev.palisade.cli.nodes.LocalClusterStart;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Programs that use the guards, the starter and the client of a release still do what they did. */
@Isolated("its programs set system properties")
@Tag("long")
class LibraryProgramsIT {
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
    LocalClusterStart.awaitLeader(cluster.cluster(), Node.PATIENCE);
  }

  @AfterAll
  static void stopTheNode() {
    cluster.close();
  }

  @TestFactory
  Stream<DynamicTest> theProgramsOfTheNewestReleaseWork() {
    return programs.stream()
        .map(each -> dynamicTest(each.release() + " " + each.name(), () -> passes(each)));
  }

  /** Interrupts the program in the end: it may wait for ever. */
  private static void passes(Program program) throws Exception {
    Node node =
        new Node(
            cluster.cluster().file().node(1).clientEndpoint(),
            Files.createTempDirectory(scratch, "case"));
    String name = program.name() + " of " + program.release();
    FutureTask<Optional<Throwable>> task = new FutureTask<>(() -> program.run(node));
    Thread thread = Thread.ofPlatform().daemon().name(program.name()).start(task);
    try {
      Node.eventually().alias(name).until(task::isDone);
    } finally {
      thread.interrupt();
    }
    Optional<Throwable> failure = task.get();
    if (failure.isPresent()) {
      throw new AssertionError(name + " fails", failure.get());
    }
  }
}
