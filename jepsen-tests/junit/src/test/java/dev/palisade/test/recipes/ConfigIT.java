package dev.palisade.test.recipes;

import static dev.palisade.test.recipes.Patience.LONG;
import static dev.palisade.test.recipes.Patience.eventually;
import static dev.palisade.test.recipes.Patience.meter;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.palisade.client.PalisadeClient;
import dev.palisade.client.UnknownOutcomeException;
import dev.palisade.recipes.config.Config;
import dev.palisade.recipes.config.ConfigMetrics;
import dev.palisade.recipes.config.LiveValue;
import dev.palisade.recipes.config.Registration;
import dev.palisade.test.ClientLink;
import dev.palisade.test.Palisade;
import dev.palisade.test.TestCluster;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Palisade(nodes = 1)
@Timeout(300)
@Tag("long")
class ConfigIT {
  private final TestCluster cluster;
  private final PalisadeClient client;
  private final Config<Integer> numbers;

  ConfigIT(TestCluster cluster) {
    this.cluster = cluster;
    client = cluster.newClient(settings -> settings.timeout(LONG));
    numbers = Config.of(client, Integer::valueOf, String::valueOf);
  }

  @Test
  void theFirstReadHasTheStoredValue() {
    for (int i = 0; i < 50; i++) {
      client.put("limit", "" + i);
      try (LiveValue<Integer> limit = numbers.live("limit", -1)) {
        assertThat(limit.get()).isEqualTo(i);
      }
    }
  }

  @Test
  void aValueThatDoesNotParseIsReportedAndTheLastGoodOneStays() {
    List<Integer> told = new CopyOnWriteArrayList<>();
    try (LiveValue<Integer> limit = numbers.live("limit", 100)) {
      limit.onChange(told::add);
      eventually().until(() -> told.size() == 1);
      client.put("limit", "7");
      cluster.node(1).kill(); // Revisions jump here.
      cluster.heal();
      client.put("limit", "seven");
      client.put("limit", "sieben");

      eventually().until(() -> meter(ConfigMetrics.of(limit), "palisade.config.invalid") == 1);
      assertThat(limit.get()).isEqualTo(7);
      try (LiveValue<Integer> started = numbers.live("limit", 100)) {
        assertThat(started.get()).isEqualTo(7);
        assertThat(started.problem().orElseThrow()).hasMessageContaining("'limit'");
      }
      client.compact(client.put("other", "").revision());
      assertThatThrownBy(() -> numbers.live("limit", 100)).hasMessageContaining("does not parse");
      eventually().until(() -> told.size() == 2);
      client.delete("limit");

      eventually().until(() -> told.equals(List.of(100, 7, 100)));
      assertThat(limit.problem()).isEmpty();
    }
  }

  @Test
  void anUpdateRetriesAConflictAndStoresNothingThatWouldNotParse() {
    int result =
        numbers.update(
            "count",
            old -> {
              if (old.isEmpty()) {
                client.put("count", "10");
              }
              return old.orElse(0) + 1;
            });

    assertThat(result).isEqualTo(11);
    Config<Integer> broken = Config.of(client, Integer::valueOf, number -> number + "!");
    assertThatThrownBy(() -> broken.update("count", old -> 1))
        .hasMessageContaining("would not parse");
    assertThat(client.get("count").text()).contains("11");
  }

  @Test
  void anUpdateWithAnUnknownOutcomeIsNotRepeated() {
    ClientLink link = cluster.newLink();
    PalisadeClient cutOff =
        cluster.newClient(settings -> link.connect(settings).timeout(ofSeconds(5)));
    Config<Integer> counts = Config.of(cutOff, Integer::valueOf, String::valueOf);
    counts.update("count", old -> 0);
    AtomicInteger calls = new AtomicInteger();

    assertThatThrownBy(
            () ->
                counts.update(
                    "count",
                    old -> {
                      calls.incrementAndGet();
                      link.cut();
                      return old.orElseThrow() + 1;
                    }))
        .isInstanceOf(UnknownOutcomeException.class);

    cluster.heal();
    assertThat(calls).hasValue(1);
    assertThat(client.get("count").text().orElseThrow()).isIn("0", "1");
  }

  @Test
  void aRegistrationComesBackAfterAnOutageOrADeletionAndEndsWithItsProcess() {
    ClientLink link = cluster.newLink();
    PalisadeClient own = cluster.newClient(link::connect);
    Registration up = Registration.register(own, "services/a", "here", ofSeconds(3));
    assertThat(client.get("services/a").text()).contains("here");

    link.cut();
    awaitService(Optional.empty());
    assertThat(up.isRegistered()).isFalse();
    cluster.heal();
    awaitService(Optional.of("here"));

    cluster.node(1).kill();
    eventually().until(() -> !up.isRegistered());
    cluster.heal();
    eventually().until(up::isRegistered);

    client.delete("services/a");
    awaitService(Optional.of("here"));
    own.close();
    awaitService(Optional.empty());
  }

  @Test
  void theNewerOfTwoProcessesHasTheKeyUntilItEnds() {
    try (Registration older = Registration.register(client, "services/a", "old", LONG)) {
      try (Registration newer = Registration.register(client, "services/a", "new", LONG)) {
        eventually().until(() -> !older.isRegistered());
        eventually().during(ofSeconds(2)).until(newer::isRegistered);
        assertThat(meter(ConfigMetrics.of(older), "palisade.registration.writes")).isEqualTo(1);
      }
      awaitService(Optional.of("old"));
    }
    assertThat(client.get("services/a").kv()).isEmpty();
  }

  private void awaitService(Optional<String> value) {
    eventually().until(() -> client.get("services/a").text().equals(value));
  }
}
