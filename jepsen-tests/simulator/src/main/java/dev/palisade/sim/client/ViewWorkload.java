package dev.palisade.sim.client;

import com.google.protobuf.ByteString;
import dev.palisade.client.internal.engine.ClientEngine;
import dev.palisade.client.internal.engine.EngineSettings;
import dev.palisade.client.internal.engine.EngineThread;
import dev.palisade.client.internal.engine.WatchEngine;
import dev.palisade.kv.state.store.MemoryStore;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.TxnRequest;
import dev.palisade.sim.oracle.KeyHistory;
import dev.palisade.sim.world.Backup;
import dev.palisade.sim.world.Rng;
import dev.palisade.sim.world.SimNode;
import dev.palisade.sim.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Clients that keep views, while another one writes transactions and compacts, and an operator
 * restores backups. Not thread-safe.
 */
public final class ViewWorkload {
  /** How long a call may take. */
  public static final long CALL_NANOS = 3_000_000_000L;

  private static final int CLIENTS = 3;
  private static final int KEYS_OF_A_PREFIX = 8;
  private static final List<String> PREFIXES = List.of("p/", "q/");
  private static final String LAST_KEY = "z";

  private final World world;
  private final Rng rng;
  private final OutcomeCounts counts = new OutcomeCounts();
  private final EngineThread writer;
  private final List<SimView> views = new ArrayList<>();
  private final TreeMap<String, Long> events = new TreeMap<>();

  /** The clusters of this run, the current one last. */
  private final List<KeyHistory> histories = new ArrayList<>();

  /** Revisions by the time of their acknowledgement; they also rise across restores. */
  private final TreeMap<Long, Long> acknowledged = new TreeMap<>();

  private long values;

  public ViewWorkload(World world) {
    this.world = world;
    rng = Rng.of(world.seed(), "views");
    histories.add(new KeyHistory(world.oracles(), new MemoryStore()));
    writer = newEngine();
  }

  /** Opens the views. Writes and restores go on until this time. */
  public void begin(long untilNanos) {
    for (int client = 1; client <= CLIENTS; client++) {
      EngineThread calls = newEngine();
      WatchEngine watches =
          new WatchEngine(
              settings(),
              calls.timers(),
              rng::next,
              new SimStreams(world, rng, counts),
              endpoint -> new SimChangeStream(world, rng, SimWatcher.nodeAt(world, endpoint)));
      for (String prefix : List.of("", rng.pick(PREFIXES))) {
        SimView view = new SimView(world, rng, this, "v" + client, prefix);
        views.add(view);
        world.scheduler().after(rng.around(1_000_000_000), () -> view.open(calls, watches));
      }
    }
    long now = world.scheduler().nowNanos();
    long gapNanos = rng.pick(List.of(20_000_000L, 100_000_000L));
    for (long at = now; at < untilNanos; at += rng.around(gapNanos)) {
      world.scheduler().at(at, this::change);
    }
    for (int restores = rng.below(3); restores > 0; restores--) {
      long end = now + (untilNanos - now) / restores;
      long backupAt = rng.between(now, end);
      long restoreAt = rng.chance(0.3) ? backupAt : rng.between(backupAt, end);
      world.scheduler().at(backupAt, () -> backUp(restoreAt));
      now = end;
    }
  }

  /** Replaces all keys by one outside the prefixes. Call it until it returns true. */
  public boolean shrink() {
    if (current().newest().get(LAST_KEY) != null) {
      return true;
    }
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    txn.addSuccessBuilder().getDeleteBuilder().setKey(bytes("a")).setRangeEnd(bytes(LAST_KEY));
    txn.addSuccessBuilder().getPutBuilder().setKey(bytes(LAST_KEY));
    send(operation -> operation.setTxn(txn));
    return false;
  }

  /** Names the views that have not caught up; empty if all have. */
  public String describeLag() {
    return views.stream()
        .filter(view -> !view.hasCaughtUp(current().newest()))
        .map(view -> view + " has not caught up")
        .collect(Collectors.joining(", "));
  }

  /** How often each kind of event has occurred. */
  public Map<String, Long> events() {
    return events;
  }

  void count(String event) {
    events.merge(event, 1L, Long::sum);
  }

  /** The histories that can belong to the cluster with this identity. */
  List<KeyHistory> historiesOf(long cluster) {
    return histories.stream()
        .filter(each -> cluster == 0 || each.machine().lineage().identity() == cluster)
        .toList();
  }

  long acknowledgedBefore(long nanos) {
    Map.Entry<Long, Long> last = acknowledged.lowerEntry(nanos);
    return last == null ? 0 : last.getValue();
  }

  private void change() {
    if (rng.chance(0.04)) {
      long keep = 1L + rng.below(5);
      send(operation -> operation.getCompactBuilder().setKeep(keep));
      return;
    }
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    for (int steps = 1 + rng.below(4); steps > 0; steps--) {
      String prefix = rng.pick(PREFIXES);
      ByteString key = bytes(prefix + rng.below(KEYS_OF_A_PREFIX));
      if (rng.chance(0.8)) {
        txn.addSuccessBuilder().getPutBuilder().setKey(key).setValue(bytes("v" + ++values));
      } else {
        txn.addSuccessBuilder()
            .getDeleteBuilder()
            .setKey(key)
            .setRangeEnd(bytes(rng.chance(0.3) ? prefix + "~" : ""));
      }
    }
    send(operation -> operation.setTxn(txn));
  }

  private void send(Consumer<Operation.Builder> request) {
    writer.submit(
        new SuccessCall(
            request,
            result -> {
              count(result.hasTxn() ? "transaction" : "compact");
              long highest =
                  Math.max(acknowledgedBefore(Long.MAX_VALUE), result.getTxn().getRevision());
              acknowledged.put(world.scheduler().nowNanos(), highest);
            },
            world.scheduler().nowNanos() + CALL_NANOS));
  }

  private void backUp(long restoreAtNanos) {
    Backup backup = new Backup(current().rows());
    world.scheduler().at(restoreAtNanos, () -> restore(backup));
  }

  private void restore(Backup backup) {
    backup.restore(world);
    KeyHistory next = new KeyHistory(world.oracles(), backup.restored());
    next.continueFrom(current());
    histories.add(next);
    count("restore");
  }

  private KeyHistory current() {
    return histories.getLast();
  }

  private EngineThread newEngine() {
    SimTimers timers = new SimTimers(world.scheduler());
    return new SimEngineThread(
        new ClientEngine(settings(), timers, rng::next, new SimStreams(world, rng, counts)),
        timers);
  }

  private EngineSettings settings() {
    return new EngineSettings(world.nodes().stream().map(SimNode::endpoint).toList(), 500, 250, 0);
  }

  private static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }
}
