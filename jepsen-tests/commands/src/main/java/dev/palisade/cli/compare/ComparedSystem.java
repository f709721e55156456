package dev.palisade.cli.compare;

import dev.palisade.cli.driver.DriverPlan;
import dev.palisade.cli.driver.Operation;
import dev.palisade.cli.rig.TemporaryFolder;
import java.io.IOException;
import java.util.List;

/** A system to measure, with three nodes on the loopback address. */
interface ComparedSystem {
  /** As in the table. */
  String title();

  /** Its version, for the report. */
  String version();

  /** What an answer guarantees, in a few words. */
  String guarantee(Operation operation);

  /** The settings that affect its guarantees and its speed. */
  String settings();

  /** The operations that it supports. */
  default List<Operation> operations() {
    return List.of(Operation.put, Operation.get);
  }

  /**
   * Starts it on fresh data.
   *
   * @param folder empty; the nodes end when the caller closes it
   * @return the command line of the process that drives it, without the {@link DriverPlan}
   */
  List<String> start(TemporaryFolder folder) throws IOException, InterruptedException;
}
