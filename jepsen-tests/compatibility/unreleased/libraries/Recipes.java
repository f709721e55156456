import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.client.PalisadeClient;
import dev.palisade.compatibility.libraries.Node;
import dev.palisade.recipes.config.Config;
import dev.palisade.recipes.config.LiveValue;
import dev.palisade.recipes.config.Registration;
import dev.palisade.recipes.jobs.JobOptions;
import dev.palisade.recipes.jobs.JobRecord;
import dev.palisade.recipes.jobs.Jobs;
import dev.palisade.recipes.jobs.ScheduledJob;
import dev.palisade.recipes.shards.Shard;
import dev.palisade.recipes.shards.ShardGroup;
import dev.palisade.recipes.shards.ShardOptions;
import dev.palisade.recipes.shards.Shards;

/** Uses the recipes, on keys that this release has written. */
public class Recipes {
  public static void aMemberGoesOnWithAStoredGroup(Node node) {
    try (PalisadeClient client = node.client()) {
      client.put("shards/kept/group", "{\"version\":1,\"shards\":2,\"protect\":false}");
      client.put("shards/kept/plan", "{\"version\":1,\"members\":{\"a\":\"0\",\"b\":\"1\"}}");
      client.put("shards/kept/data/1/checkpoint", "41");
      ShardOptions options = ShardOptions.of(2).member("b").grace(Node.PATIENCE).unprotected();

      try (ShardGroup group = Shards.join(client, "kept", options, Recipes::goOn)) {
        Node.eventually()
            .until(() -> client.get("shards/kept/data/1/checkpoint").text().get().equals("41+"));
        assertThat(group.owned()).containsExactly(1);
      }
    }
  }

  private static void goOn(Shard shard) {
    shard.checkpoint(shard.checkpoint().orElseThrow() + "+");
  }

  public static void aWorkerRepeatsAStoredAttempt(Node node) {
    try (PalisadeClient client = node.client()) {
      client.put(
          "jobs/kept/state",
          """
          {"version":1,"cron":"@yearly","zone":"UTC","through":"2025-01-01T00:00:00Z","running":\
          {"due":"2026-01-01T00:00:00Z","worker":"a","started":"2026-01-01T00:00:00Z","attempt":1}}\
          """);

      try (ScheduledJob job =
          Jobs.schedule(client, "kept", JobOptions.cron("@yearly"), run -> {})) {
        Node.eventually().until(() -> !Jobs.history(client, "kept").isEmpty());
      }

      JobRecord first = Jobs.history(client, "kept").get(0);
      assertThat(first.due()).isEqualTo("2026-01-01T00:00:00Z");
      assertThat(first.attempt()).isEqualTo(2);
    }
  }

  public static void aServiceRegistersAndFollowsAValue(Node node) {
    try (PalisadeClient client = node.client()) {
      Config<Integer> numbers = Config.of(client, Integer::valueOf, String::valueOf);
      try (LiveValue<Integer> limit = numbers.live("kept/limit", 100);
          Registration up = Registration.register(client, "kept/service", "here")) {
        numbers.update("kept/limit", old -> old.orElse(100) + 1);

        Node.eventually().until(() -> limit.get() == 101);
        assertThat(client.get("kept/service").text()).contains("here");
      }
    }
  }
}
