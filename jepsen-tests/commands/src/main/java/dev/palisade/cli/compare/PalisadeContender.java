package dev.palisade.cli.compare;

import dev.palisade.cli.base.Version;
import dev.palisade.cli.driver.Operation;
import dev.palisade.cli.rig.ClusterSetup;
import dev.palisade.cli.rig.TemporaryFolder;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/**
 * Palisade with default settings.
 *
 * @param title as in the table
 * @param workload what {@link LoadDriver} calls the client
 * @param bundles whether the client batches operations
 */
record PalisadeContender(String title, String workload, boolean bundles) implements ComparedSystem {
  static final String NAME = "palisade";
  private static final String JOBS = "jobs";

  /** Through the Java client. */
  static PalisadeContender bundled() {
    return new PalisadeContender(NAME, "client", true);
  }

  /** The same with locks. */
  static PalisadeContender withLocks() {
    return new PalisadeContender(NAME, JOBS, true);
  }

  /** One call for each operation. */
  static PalisadeContender unary() {
    return new PalisadeContender(NAME + "-unary", "unary", false);
  }

  @Override
  public String version() {
    return Version.text();
  }

  @Override
  public String guarantee(Operation operation) {
    String promise =
        switch (operation) {
          case put, update, job, loop, queue -> "fdatasync on a majority";
          case get, list -> "linearizable (ReadIndex)";
        };
    return bundles ? promise + ", client batches" : promise;
  }

  @Override
  public String settings() {
    return "default settings, with comparison of states; "
        + (bundles
            ? "the Java client batches concurrent operations"
            : "a unary call to the leader for each operation, over one connection");
  }

  @Override
  public List<Operation> operations() {
    return workload.equals(JOBS) ? Operation.OF_LOCKS : ComparedSystem.super.operations();
  }

  @Override
  public List<String> start(TemporaryFolder folder) throws IOException, InterruptedException {
    return LoadDriver.command(
        workload, ClusterSetup.palisade(Map.of()).startIn(folder).endpoints());
  }
}
