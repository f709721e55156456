package dev.palisade.peers;

import dev.palisade.cli.driver.Driver;
import dev.palisade.cli.driver.DriverPlan;
import java.util.List;

/** Measures Curator on ZooKeeper: {@code CuratorDriver HOST:PORT,… PLAN}. */
public final class CuratorDriver {
  private CuratorDriver() {}

  /** Ends the process. */
  public static void main(String[] args) {
    List<String> words = List.of(args);
    Driver.main(
        DriverPlan.of(words.subList(1, words.size())),
        () -> CuratorWorkload.connect(words.getFirst()));
  }
}
