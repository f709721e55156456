package dev.palisade.cli.demo;

import dev.palisade.cli.base.Failures;
import dev.palisade.cli.demo.DemoOutput.DidNotHold;
import dev.palisade.cli.local.ClusterFile;
import dev.palisade.cli.local.LocalCluster;
import dev.palisade.cli.nodes.LocalClusterStart;
import dev.palisade.client.FenceToken;
import dev.palisade.client.FencedException;
import dev.palisade.client.GetResult;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.PutResult;
import dev.palisade.client.UnguardedException;
import dev.palisade.client.WriteOptions;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The steps of the demo, in order. Each needs those before it, so the first that fails ends it. */
final class DemoScenario implements AutoCloseable {
  /** How many steps there are. */
  static final int STEPS = 8;

  private static final Duration CALL = Duration.ofSeconds(10);
  private static final int WRITERS = 16;

  /** How long the writers work before the kill, and again under the next leader. */
  private static final Duration LOAD = Duration.ofSeconds(1);

  private final DemoOutput output;
  private final LocalCluster cluster;
  private final PalisadeClient client;
  private final Audience audience;
  private final Duration patience;
  private @Nullable FenceToken first;
  private @Nullable FenceToken second;
  private int killed;

  DemoScenario(DemoOutput output, LocalCluster cluster, Audience audience, Duration patience) {
    this.patience = patience;
    this.output = output;
    this.audience = audience;
    this.cluster = cluster;
    this.client =
        PalisadeClient.builder().endpoints(cluster.file().clientEndpoints()).timeout(CALL).build();
  }

  void tell() throws InterruptedException, IOException {
    boolean allHeld =
        step("Three nodes elect one leader", this::start)
            && step("A put is on two disks before it is acknowledged", this::putAndGet)
            && step("A fence mints tokens that only rise", this::mint)
            && step("A paused holder wakes up and writes", this::pausedHolder)
            && step("A protected prefix refuses writes without a token", this::protect)
            && step("The leader is killed under load", this::killLeader)
            && step("The killed node comes back", this::comeBack)
            && step("All replicas have the same state", this::compare);
    if (!allHeld) {
      output.tell("not shown", (STEPS - output.count()) + " further steps");
    }
    audience.leave();
  }

  private boolean step(String title, DemoOutput.Body body) throws InterruptedException {
    boolean held = output.step(title, body);
    audience.look();
    return held;
  }

  private String start() throws Exception {
    LocalClusterStart.startAll(cluster);
    List<Long> pids =
        cluster.file().nodes().stream()
            .flatMap(node -> node.process().stream())
            .map(process -> process.pid())
            .toList();
    output.tell("processes", pids.toString().replaceAll("[\\[\\]]", ""));
    int leader = LocalClusterStart.awaitLeader(cluster, patience);
    output.tell("leader", "node " + leader);
    output.tell("etcd API", String.join(",", cluster.file().etcdEndpoints()));
    audience.open(cluster);
    return "a majority agreed on node " + leader;
  }

  private String putAndGet() throws Exception {
    PutResult put = client.put("job/7", "queued");
    output.tell("put job/7 queued", "revision " + put.revision());
    GetResult got = client.get("job/7");
    output.tell("get job/7", got.text().orElse("(no such key)"));
    require(
        got.text().equals(Optional.of("queued")), "the value differs from the one that was put");
    return "a linearizable read sees the put";
  }

  private String mint() throws Exception {
    first = client.fences().grant("job-7", "worker-a");
    output.tell("worker-a takes it", "token " + first.token());
    client.put("job/7", "running on a", WriteOptions.fencedBy(first));
    output.tell("worker-a puts", "accepted with token " + first.token());
    second = client.fences().grant("job-7", "worker-b");
    output.tell("worker-b takes it", "token " + second.token());
    require(second.token() > first.token(), "the second token is not higher than the first");
    return "the token of the later grant is higher";
  }

  private String pausedHolder() throws Exception {
    FenceToken stale = known(first);
    FenceToken live = known(second);
    output.tell("worker-a", "was paused and does not know about worker-b");
    client.put("job/7", "done by b", WriteOptions.fencedBy(live));
    output.tell("worker-b puts", "accepted with token " + live.token());
    try {
      client.put("job/7", "done by a", WriteOptions.fencedBy(stale));
    } catch (FencedException refused) {
      output.tell("worker-a puts", String.valueOf(Failures.of(refused).getMessage()));
      require(refused.currentToken() == live.token(), "the evidence names another token");
      require(refused.holder().equals("worker-b"), "the evidence names another holder");
      String value = client.get("job/7").text().orElse("(no such key)");
      output.tell("get job/7", value);
      require(value.equals("done by b"), "the value differs from the one that worker-b put");
      return "the stale write was refused, with evidence";
    }
    throw new DidNotHold("the stale write was accepted");
  }

  private String protect() throws Exception {
    client.fences().protect("job/", "job-7");
    output.tell("protect job/", "by fence job-7");
    try {
      client.put("job/7", "whatever");
    } catch (UnguardedException refused) {
      output.tell("put job/7", String.valueOf(Failures.of(refused).getMessage()));
      client.put("job/7", "checked", WriteOptions.fencedBy(known(second)));
      output.tell("worker-b puts", "accepted with token " + known(second).token());
      return "no client can forget the fence";
    }
    throw new DidNotHold("a write without a token was accepted");
  }

  private String killLeader() throws Exception {
    CountingLoad load = new CountingLoad(client, WRITERS);
    long outage;
    load.start();
    try {
      outage = killUnder(load);
    } finally {
      load.stop();
    }
    output.tell("puts unavailable", outage + " ms");
    output.tell("load", load.acknowledged() + " puts acknowledged, " + load.failed() + " failed");
    Optional<String> wrong = load.wrong();
    require(wrong.isEmpty(), wrong.orElse(""));
    return "nothing acknowledged was lost, nothing took effect twice";
  }

  /** Returns for how many milliseconds puts were unavailable. */
  private long killUnder(CountingLoad load) throws Exception {
    String silence = "no put was acknowledged for " + patience.toSeconds() + " s";
    require(load.awaitNextPut(patience), silence + " before the kill");
    Thread.sleep(LOAD);
    killed = LocalClusterStart.awaitLeader(cluster, patience);
    long before = load.acknowledged();
    require(cluster.kill(killed), "node " + killed + " had ended before the kill");
    long killedNanos = System.nanoTime();
    output.tell("SIGKILL", "node " + killed + ", the leader, after " + before + " puts");
    require(load.awaitNextPut(patience), silence + " after the kill");
    long outageMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - killedNanos);
    Thread.sleep(LOAD);
    return outageMillis;
  }

  private String comeBack() throws Exception {
    cluster.start(killed);
    int leader = LocalClusterStart.awaitLeader(cluster, patience);
    output.tell("restart", "node " + killed + " replays its log and follows node " + leader);
    return "three nodes again";
  }

  private String compare() throws Exception {
    Replicas.Hashes hashes = Replicas.compare(cluster.file().clientEndpoints());
    for (ClusterFile.Node node : cluster.file().nodes()) {
      output.tell("node " + node.number(), hashes.hashes().get(node.number() - 1));
    }
    require(hashes.agree(), "the replicas differ at index " + hashes.atIndex());
    return "equal hashes of the whole state at index " + hashes.atIndex();
  }

  private static void require(boolean holds, String otherwise) throws DidNotHold {
    if (!holds) {
      throw new DidNotHold(otherwise);
    }
  }

  private static FenceToken known(@Nullable FenceToken token) {
    return Objects.requireNonNull(token, "an earlier step sets it");
  }

  @Override
  public void close() {
    client.close();
  }
}
