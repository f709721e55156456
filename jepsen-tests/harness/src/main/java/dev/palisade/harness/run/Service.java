package dev.palisade.harness.run;

import dev.palisade.harness.internal.etcd.grpc.GrpcClients;
import dev.palisade.harness.json.JsonFields;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * How a cluster served while one condition lasted.
 *
 * @param crowd the new clients that the condition itself has brought, if any
 * @param longestGapNanos the longest time in which no write succeeded
 * @param medianNanos of the writes that succeeded; 0 if none did
 * @param effect what proves that the condition held
 */
public record Service(
    Share writes,
    Share reads,
    Share crowd,
    long longestGapNanos,
    long medianNanos,
    long leaderChanges,
    String effect) {
  /** A change of leader may cost a few calls, and still leave the cluster better off. */
  private static final double LEAST_PART = 0.8;

  /** How many of some calls succeeded. */
  public record Share(long answered, long calls) {
    /** Rounded down, so that 100 means all; 0 without calls. */
    public long percent() {
      return 100 * answered / Math.max(1, calls);
    }
  }

  /** Reads it from the results of a run; empty if the condition was not measured. */
  public static Optional<Service> of(JsonFields results, String condition) {
    for (JsonFields check : results.objects("checks")) {
      if (check.text("name", "").equals(ConditionChecks.PREFIX + condition)
          && check.get("details") instanceof Map<?, ?> details
          && !details.isEmpty()) {
        JsonFields fields = new JsonFields(details);
        return Optional.of(
            new Service(
                share(fields, "writes"),
                share(fields, "reads"),
                share(fields, "crowd"),
                fields.number("longestGapNanos", 0),
                fields.number("medianNanos", 0),
                fields.number("leaderChanges", 0),
                fields.text("effect", "")));
      }
    }
    return Optional.empty();
  }

  private static Share share(JsonFields fields, String name) {
    return new Share(fields.number(name + "Answered", 0), fields.number(name, 0));
  }

  /** Whether it stopped, or answered far fewer calls than the other. To be slower is no failure. */
  public boolean failsBeside(Service other) {
    return writes.percent() < LEAST_PART * other.writes.percent()
        || reads.percent() < LEAST_PART * other.reads.percent()
        || crowd.percent() < LEAST_PART * other.crowd.percent()
        || writes.answered() == 0
        || longestGapNanos > GrpcClients.SET_TIMEOUT.toNanos();
  }

  String summary() {
    return String.format(
        Locale.ROOT,
        "%d %% of %,d writes and %d %% of %,d reads were answered; longest gap between writes %.2f s; median write %s; %d changes of leader; %s",
        writes.percent(),
        writes.calls(),
        reads.percent(),
        reads.calls(),
        longestGapNanos / 1e9,
        median(),
        leaderChanges,
        effect);
  }

  /** The median for people, with its unit. */
  public String median() {
    return writes.answered() == 0 ? "-" : String.format(Locale.ROOT, "%,.0f ms", medianNanos / 1e6);
  }

  Map<String, Object> fields() {
    Map<String, Object> fields = new TreeMap<>();
    Map.of("writes", writes, "reads", reads, "crowd", crowd)
        .forEach(
            (name, share) -> {
              fields.put(name, share.calls());
              fields.put(name + "Answered", share.answered());
            });
    fields.put("longestGapNanos", longestGapNanos);
    fields.put("medianNanos", medianNanos);
    fields.put("leaderChanges", leaderChanges);
    fields.put("effect", effect);
    return fields;
  }
}
