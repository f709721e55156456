package dev.palisade.harness.internal.palisade;

import dev.palisade.client.KeyRange;
import dev.palisade.client.KeyValue;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.PalisadeException;
import dev.palisade.client.RangeQuery;
import dev.palisade.harness.client.Client;
import dev.palisade.harness.client.ClientFactory;
import dev.palisade.harness.client.Completion;
import dev.palisade.harness.client.Operation;
import dev.palisade.harness.cluster.Cluster;
import dev.palisade.harness.json.JsonFields;
import java.time.Instant;
import java.util.ArrayList;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The clients of the workloads {@code shards} and {@code schedules}. They read the recipes' keys by
 * their documented form, and not through the recipes. Thread-safe.
 */
final class RecipeClients implements ClientFactory {
  private static final long POLL_MILLIS = 200;

  /** The job has recovered if it has a record that is at most so old. */
  private static final long RECENT_SECONDS = 5;

  private final Cluster cluster;
  private final String workload;
  private final Map<Integer, RecipeProcess> processes = new ConcurrentHashMap<>();

  RecipeClients(Cluster cluster, String workload) {
    this.cluster = cluster;
    this.workload = workload;
  }

  @Override
  public Client open(int worker) {
    List<String> endpoints = PalisadeClients.endpoints(cluster);
    return RecordingClient.of(
        told -> new Keeper(worker, PalisadeClients.open(endpoints, cluster.clientTls(), told)));
  }

  /** Looks after the process of one worker. That goes on when this is closed. */
  private final class Keeper implements Client {
    private final int worker;
    private final PalisadeClient client;

    Keeper(int worker, PalisadeClient client) {
      this.worker = worker;
      this.client = client;
    }

    @Override
    public Completion invoke(Operation operation) throws InterruptedException {
      try {
        return run(operation);
      } catch (PalisadeException failure) { // No call of this client changes the recipe's keys.
        return Completion.fail(operation.value(), failure.getClass().getSimpleName());
      }
    }

    private Completion run(Operation operation) throws InterruptedException {
      RecipeProcess own =
          processes.computeIfAbsent(worker, _ -> new RecipeProcess(cluster, workload, worker));
      Thread.sleep(POLL_MILLIS);
      if (operation.f().equals("final")) {
        return readFinal(client);
      }
      if (!own.isReady()) {
        return Completion.fail(operation.value(), "the process is starting");
      }
      if (operation.value() instanceof Long millis) {
        own.disturb(operation.f(), millis);
      } else {
        client.put("polls/" + worker, ""); // The checks for split brain need a node's answer.
      }
      return Completion.ok(own.newEvents());
    }

    @Override
    public void teardown() {
      processes.values().forEach(RecipeProcess::close);
    }

    @Override
    public void close() {
      client.close();
    }
  }

  private Completion readFinal(PalisadeClient client) {
    // It asks all, so that all start at once.
    if (processes.values().stream().map(RecipeProcess::isReady).toList().contains(false)) {
      return Completion.fail(null, "a process is starting");
    }
    return workload.equals("shards") ? readOwners(client) : readRecords(client);
  }

  private Completion readOwners(PalisadeClient client) {
    Map<String, Integer> counts = new TreeMap<>();
    processes.keySet().forEach(worker -> counts.put("worker-" + worker, 0));
    for (KeyValue owner : below(client, "shards/" + RecipeProgram.NAME + "/owners/")) {
      counts.merge(JsonFields.parse(owner.value().asText(), 1).text("member", ""), 1, Integer::sum);
    }
    IntSummaryStatistics all =
        counts.values().stream().mapToInt(count -> count).summaryStatistics();
    if (all.getSum() != RecipeProgram.SHARDS || all.getMax() - all.getMin() > 1) {
      return Completion.fail(null, "the members own " + counts);
    }
    return Completion.ok(
        processes.values().stream().flatMap(each -> each.newEvents().stream()).toList());
  }

  private static Completion readRecords(PalisadeClient client) {
    List<List<Object>> stored = new ArrayList<>();
    long newest = 0;
    for (KeyValue pair : below(client, "jobs/" + RecipeProgram.NAME + "/")) {
      String[] parts = pair.key().asText().split("/", -1);
      if (!parts[2].equals("state")) {
        long second = Instant.parse(parts[3]).getEpochSecond();
        long before = second + 1;
        String kind = "effect";
        if (parts[2].equals("runs")) {
          JsonFields record = JsonFields.parse(pair.value().asText(), 1);
          kind = record.text("outcome", "");
          before = record.has("before") ? secondOf(record.text("before", "")) : before;
          newest = second;
        }
        long written = pair.hlc().instant().getEpochSecond();
        stored.add(List.of(kind, second, before, pair.modRevision(), pair.version(), written));
      }
    }
    long age = Instant.now().getEpochSecond() - newest;
    return age > RECENT_SECONDS
        ? Completion.fail(null, "the job has no recent record")
        : Completion.ok(stored);
  }

  private static long secondOf(String time) {
    return Instant.parse(time).getEpochSecond();
  }

  private static Iterable<KeyValue> below(PalisadeClient client, String prefix) {
    return client.rangePages(RangeQuery.over(KeyRange.prefix(prefix)));
  }
}
