package dev.palisade.harness.workload;

import dev.palisade.harness.generator.Generator;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Clients compete for etcd's locks or elections, in the way that {@link Contenders} describes.
 *
 * @param acquire the function that waits for the lock
 * @param write the function that succeeds only for the holder
 * @param release the function that gives it up
 * @param reads the functions that any client calls in between
 */
record EtcdLockWorkload(
    String name,
    String explanation,
    String acquire,
    String write,
    String release,
    List<String> reads)
    implements EtcdApiWorkload {
  static final EtcdLockWorkload LOCKS =
      new EtcdLockWorkload(
          "etcd-locks",
          "Locks on etcd's API, repeated at other nodes; a holder keeps its lock.",
          "lock",
          "write",
          "unlock",
          List.of("record"));
  static final EtcdLockWorkload ELECTIONS =
      new EtcdLockWorkload(
          "etcd-elections",
          "Elections on etcd's API, repeated at other nodes; a leader stays, and all see it.",
          "campaign",
          "proclaim",
          "resign",
          List.of("record", "record", "leader", "leader", "observe"));

  @Override
  public int leastWorkers() {
    return 2;
  }

  @Override
  public Generator load(long seed) {
    return new Contenders(this, seed, 0, Map.of());
  }

  @Override
  public Set<String> mustSucceed() {
    return Set.of("grant", acquire, write, release, "leader", "observe", "catch-up");
  }
}
