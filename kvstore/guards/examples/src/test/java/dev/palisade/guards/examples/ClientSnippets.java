package dev.palisade.guards.examples;

import static java.time.Duration.ofMillis;

import dev.palisade.client.Changes;
import dev.palisade.client.KeyRange;
import dev.palisade.client.KeyValue;
import dev.palisade.client.Lease;
import dev.palisade.client.MembershipChange;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.RangeQuery;
import dev.palisade.client.RangeResult;
import dev.palisade.client.ReadOptions;
import dev.palisade.client.Watch;
import dev.palisade.client.WatchIterator;
import dev.palisade.client.WatchOptions;
import dev.palisade.client.WriteOptions;
import dev.palisade.client.micrometer.PalisadeCallMetrics;
import dev.palisade.client.micrometer.PalisadeClientMetrics;
import dev.palisade.guards.boot.FencedLeader;
import dev.palisade.guards.boot.FencedLeaders;
import dev.palisade.test.PalisadeExtension;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;

/**
 * Short pieces of code that the documents show, so that the compiler checks them. {@code DocsTest}
 * of the command finds them here.
 */
final class ClientSnippets {
  private ClientSnippets() {}

  /** Of docs/build/client.md, as the others without a comment; {@link GuardsIT} runs it. */
  static void run(PalisadeClient client, Lease lease) {
    client
        .txn()
        .ifAbsent("nodes/a")
        .thenPut("nodes/a", "up", WriteOptions.none().attachedTo(lease))
        .commit();

    Optional<String> limit =
        client.get("config/limit", ReadOptions.stale().hedgedAfter(ofMillis(20))).text();
    System.out.println(limit.orElse("none"));

    RangeQuery users = RangeQuery.over(KeyRange.prefix("user/")).limit(1_000);
    for (KeyValue user : client.rangePages(users)) {
      System.out.println(user.key() + " = " + user.value());
    }
  }

  static void watch(PalisadeClient client) {
    RangeResult read = client.range(KeyRange.prefix("config/"));
    Watch watch = client.watch(KeyRange.prefix("config/"), WatchOptions.after(read.revision()));
    try (WatchIterator changes = watch.iterator()) {
      while (changes.hasNext()) {
        for (Changes.Change change : changes.next().changes()) {
          System.out.println(change.key() + (change.isDeletion() ? " was deleted" : " changed"));
        }
      }
    }
  }

  static void operate(PalisadeClient client, String leader) {
    client.nodes().changeMembership(leader, MembershipChange.none().promote(4).remove(1));
  }

  static void measure(List<String> endpoints, MeterRegistry registry) {
    PalisadeCallMetrics calls = new PalisadeCallMetrics();
    PalisadeClient client = PalisadeClient.builder().endpoints(endpoints).onCalls(calls).build();
    calls.bindTo(registry);
    new PalisadeClientMetrics(client).bindTo(registry);
  }

  /** Of docs/build/spring-boot.md. */
  static class Reports {
    private final PalisadeClient client;

    Reports(PalisadeClient client) {
      this.client = client;
    }

    private static String report() {
      return "42 rows";
    }

    @Scheduled(fixedDelay = 60_000)
    @FencedLeader("reports")
    void writeReport() {
      client.put("report/today", report(), WriteOptions.fencedBy(FencedLeaders.currentToken()));
    }
  }

  /** Of docs/build/testing-your-application.md. */
  static class WithSpring {
    @RegisterExtension static final PalisadeExtension PALISADE = PalisadeExtension.ofNodes(3);

    @DynamicPropertySource
    static void endpoints(DynamicPropertyRegistry registry) {
      registry.add("palisade.endpoints", () -> String.join(",", PALISADE.cluster().endpoints()));
    }
  }
}
