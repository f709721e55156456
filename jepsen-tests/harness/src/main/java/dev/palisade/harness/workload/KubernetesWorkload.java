package dev.palisade.harness.workload;

import dev.palisade.harness.client.Operation;
import dev.palisade.harness.generator.Generator;
import dev.palisade.harness.generator.Generators;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * The calls of Kubernetes' API server.
 *
 * <ul>
 *   <li>{@code put} and {@code delete} compare the mod revision that the client saw last. Keys
 *       below {@code events/} share the client's latest lease.
 *   <li>{@code list [limit age serializable]} reads a prefix in pages, {@code age} revisions before
 *       the newest that the client knows; 0 is the present.
 *   <li>{@code watch} asks for progress, and returns what has arrived. With an age, it first starts
 *       a new watch that far back.
 *   <li>{@code compact age} drops the older revisions.
 * </ul>
 */
record KubernetesWorkload() implements EtcdApiWorkload {
  private static final int OBJECTS_OF_A_KIND = 12;
  private static final long TTL_SECONDS = 2;

  /** Lists, watches and compactions reach equally far back, so that they collide. */
  private static final long MOST_AGE = 200;

  @Override
  public String name() {
    return "kubernetes";
  }

  @Override
  public String explanation() {
    return "Kubernetes' calls on etcd's API; all answers and events fit one history of revisions.";
  }

  @Override
  public Generator load(long seed) {
    return Generators.each(seed, KubernetesWorkload::operation);
  }

  private static Operation operation(RandomGenerator rng, long number) {
    String kind = rng.nextInt(3) == 0 ? "events/" : "pods/";
    String key = kind + rng.nextInt(OBJECTS_OF_A_KIND);
    long limit = rng.nextLong(2, OBJECTS_OF_A_KIND);
    long age = rng.nextLong(1, MOST_AGE);
    return switch (rng.nextInt(32)) {
      case 0, 1 -> new Operation("delete", key, null);
      case 2, 3 -> new Operation("get", key, null);
      case 4, 5 -> new Operation("list", kind, List.of(limit, 0L, rng.nextInt(4) == 0));
      case 6 -> new Operation("list", kind, List.of(limit, age, false));
      case 7, 8, 9, 10, 11 -> new Operation("watch", null, null);
      case 12 -> new Operation("watch", rng.nextBoolean() ? kind : "", age);
      case 13 -> new Operation("compact", null, age);
      case 14 -> new Operation("grant", null, TTL_SECONDS);
      case 15 -> new Operation(rng.nextBoolean() ? "renew" : "revoke", null, null);
      case 16, 17 -> new Operation("record", null, null);
      default -> new Operation("put", key, number);
    };
  }

  @Override
  public Set<String> mustSucceed() {
    return Set.of("put", "get", "list", "watch", "compact", "grant", "catch-up");
  }
}
