package dev.palisade.test.recipes;

import static dev.palisade.test.recipes.Patience.LONG;
import static dev.palisade.test.recipes.Patience.eventually;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.client.KeyRange;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.Role;
import dev.palisade.client.TxnStep;
import dev.palisade.recipes.config.Config;
import dev.palisade.recipes.config.LiveValue;
import dev.palisade.recipes.config.Registration;
import dev.palisade.recipes.jobs.JobOptions;
import dev.palisade.recipes.jobs.Jobs;
import dev.palisade.recipes.jobs.ScheduledJob;
import dev.palisade.recipes.shards.Shard;
import dev.palisade.recipes.shards.ShardGroup;
import dev.palisade.recipes.shards.ShardOptions;
import dev.palisade.recipes.shards.ShardOwners;
import dev.palisade.recipes.shards.Shards;
import dev.palisade.test.Palisade;
import dev.palisade.test.TestCluster;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the programs of the manual, and checks that the rights that it names are enough. */
@Palisade(nodes = 1)
@Timeout(600)
@Tag("long")
class RecipePagesIT {
  @TempDir private Path folder = Path.of("");

  @Test
  void theProgramsRun(TestCluster cluster, PalisadeClient client) throws Exception {
    client.put("config/limit", "250");
    List<String> arguments = new ArrayList<>(List.of("-proc:none", "-d", folder.toString()));
    for (String name : List.of("ShardWorker", "ReportJob", "Service")) {
      arguments.add("../../docs/examples/java/" + name + ".java");
    }
    assertThat(
            ToolProvider.getSystemJavaCompiler()
                .run(null, null, null, arguments.toArray(String[]::new)))
        .isZero();

    assertThat(run(cluster, "ShardWorker", "shards/orders/data/15/checkpoint"))
        .contains("shard 15 begins at 0");
    assertThat(run(cluster, "ReportJob", "reports/latest")).contains("the report of 20");
    assertThat(run(cluster, "Service", "services/pod-1")).contains("starts with the limit 250");

    assertThat(client.get("services/pod-1").kv()).isEmpty();
  }

  /** Ends the program when it has written this key, and returns what it has printed. */
  private String run(TestCluster cluster, String name, String key)
      throws IOException, InterruptedException {
    Path output = folder.resolve(name);
    Process program =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                folder + File.pathSeparator + System.getProperty("java.class.path"),
                name,
                cluster.endpoints().get(0),
                "pod-1")
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      eventually().until(() -> !program.isAlive() || cluster.client().get(key).kv().isPresent());
      program.getOutputStream().close();
      assertThat(program.waitFor()).as(Files.readString(output)).isZero();
      return Files.readString(output);
    } finally {
      program.destroyForcibly();
    }
  }

  @Test
  void theRightsOfThePagesAreEnough(TestCluster cluster, PalisadeClient client) {
    client.roles().putPrincipal("ops", List.of("root"));
    PalisadeClient ops = login(cluster, "ops");
    PalisadeClient member =
        principal(
            cluster,
            "member",
            "read,write,watch,lease,fence.grant,fence.release,protect",
            "shards/orders/");
    PalisadeClient router = principal(cluster, "router", "read,watch", "shards/orders/");
    PalisadeClient worker =
        principal(cluster, "worker", "read,write,lease,fence.grant", "jobs/report");
    PalisadeClient service = principal(cluster, "service", "read,write,watch,lease", "services/");
    PalisadeClient reader = principal(cluster, "reader", "read,watch", "config/");
    client.put("config/limit", "7");
    ops.roles().enforce(true);
    try {
      try (ShardGroup group = Shards.join(member, "orders", ShardOptions.of(1), this::work);
          ShardOwners owners = Shards.owners(router, "orders")) {
        eventually().until(() -> ops.get("shards/orders/data/0/sum").kv().isPresent());
        eventually().until(() -> owners.ownerOfKey("order-4711").isPresent());
        assertThat(group.owned()).containsExactly(0);
      }
      Shards.delete(member, "orders");
      assertThat(ops.fences().list().protections()).isEmpty();
      JobOptions options = JobOptions.cron("* * * * * *").keep(1);
      try (ScheduledJob job = Jobs.schedule(worker, "report", options, run -> {});
          Registration up = Registration.register(service, "services/a", "", LONG);
          LiveValue<Integer> limit =
              Config.<Integer>of(reader, Integer::valueOf, String::valueOf)
                  .live("config/limit", 0)) {
        eventually().until(() -> job.isActive() && !Jobs.history(worker, "report").isEmpty());
        assertThat(up.isRegistered()).isTrue();
        assertThat(limit.get()).isEqualTo(7);
        Config<Integer> numbers = Config.of(ops, Integer::valueOf, String::valueOf);
        int raised = numbers.update("config/limit", old -> old.orElse(100) + 10);
        eventually().until(() -> limit.get() == raised);
      }
    } finally {
      ops.roles().enforce(false);
    }
  }

  private void work(Shard shard) {
    long offset = 42;
    long sum = 7;
    shard.checkpoint(Long.toString(offset), TxnStep.put(shard.key("sum"), Long.toString(sum)));
    shard.awaitRevoked(ofSeconds(20));
  }

  private static PalisadeClient principal(
      TestCluster cluster, String name, String verbs, String prefix) {
    Optional<KeyRange> range = Optional.of(KeyRange.prefix(prefix));
    Role.Rule rule = new Role.Rule(List.of(verbs.split(",")), range, range);
    cluster.client().roles().put(new Role(name, List.of(rule)));
    cluster.client().roles().putPrincipal(name, List.of(name));
    return login(cluster, name);
  }

  private static PalisadeClient login(TestCluster cluster, String name) {
    String token = cluster.client().roles().addToken(name);
    return cluster.newClient(settings -> settings.token(token).timeout(LONG));
  }
}
