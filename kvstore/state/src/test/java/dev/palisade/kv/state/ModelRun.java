package dev.palisade.kv.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.model.Descriptions;
import dev.palisade.kv.model.NaiveModel;
import dev.palisade.kv.state.codec.RequestCodec;
import dev.palisade.kv.state.command.Bounds;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Query;
import dev.palisade.kv.state.command.Request;
import dev.palisade.kv.state.store.Layout;
import dev.palisade.kv.state.store.MemoryStore;
import dev.palisade.kv.state.store.StateSizes;
import dev.palisade.kv.state.store.Store;
import dev.palisade.raft.Entry;
import dev.palisade.raft.EntryId;
import dev.palisade.raft.EntryKind;
import dev.palisade.raft.FeatureLevel;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;

/**
 * Compares a state machine with {@link NaiveModel} in one random run: random requests in random
 * batches, flushes, and crashes, after which the log is replayed from the last flush in other
 * batches. A second machine in memory gets the same entries one by one and must always have the
 * same hash.
 */
public final class ModelRun {
  private static final Bounds BOUNDS = new Bounds(4, 8 << 20, 64 << 20, 12, 5, 400, 15, 8 << 20, 2);

  /** A store that can lose what was not flushed. */
  public interface CrashingStore extends AutoCloseable {
    Store store();

    /** Returns to the last flush; the store may be another object afterwards. */
    void crash();

    @Override
    void close();
  }

  private final Random random;
  private final CrashingStore crashing;
  private final NaiveModel model = new NaiveModel(BOUNDS);
  private final RandomRequests requests;
  private final RandomWholeRequests wholeRequests;
  private final KvStateMachine twin = new KvStateMachine(new MemoryStore(), BOUNDS);
  private final List<Entry> log = new ArrayList<>();
  private final List<Request> sources = new ArrayList<>();
  private final List<String> expected = new ArrayList<>();
  private final List<byte[]> hashes = new ArrayList<>();
  private final TreeSet<String> outcomeKinds = new TreeSet<>();
  private KvStateMachine machine;
  private int level = FeatureLevel.OLDEST;
  private long clock = 1_000;

  public ModelRun(long seed, CrashingStore crashing) {
    this.random = new Random(seed);
    this.crashing = crashing;
    this.requests = new RandomRequests(random, model);
    this.wholeRequests = new RandomWholeRequests(random, model);
    this.machine = open();
    hashes.add(twin.stateHash());
  }

  public void run(int batches) {
    for (int batch = 0; batch < batches; batch++) {
      int count = 1 + random.nextInt(12);
      for (int i = 0; i < count; i++) {
        propose();
      }
      applyRest();
      for (int i = 0; i < 4; i++) {
        read(level >= FeatureLevel.ANY_NODE && i > 0 ? wholeRequests.query() : requests.query());
      }
      if (random.nextInt(8) == 0) {
        crashing.store().flush();
      }
      if (random.nextInt(20) == 0) {
        crash();
      }
      if (random.nextInt(5) == 0) {
        assertThat(machine.recomputeHash()).as("hash from the rows").isEqualTo(machine.stateHash());
      }
    }
    assertThat(machine.recomputeHash()).as("hash from the rows").isEqualTo(machine.stateHash());
    assertThat(versionsStored()).as("versions in the store").isEqualTo(model.versionsToKeep());
    assertThat(twin.recomputeHash()).as("hash from the twin's rows").isEqualTo(twin.stateHash());
  }

  /** Which kinds of outcome occurred, by their simple names. */
  public Set<String> outcomeKinds() {
    return outcomeKinds;
  }

  /** Extends the log, the model and the twin by one entry. */
  private void propose() {
    EntryId id = new EntryId(log.size() + 1, 1);
    clock += random.nextInt(4) - 1;
    if (random.nextInt(30) == 0) {
      Entry noOp = new Entry(id, EntryKind.NO_OP, clock, ByteBuffer.allocate(0));
      model.pass(clock);
      append(noOp, new Request(null, new Command.CloseSession(0)), "");
      return;
    }
    boolean drains = level >= FeatureLevel.DRAINING;
    if (level < FeatureLevel.newest() && random.nextInt(drains ? 60 : 400) == 0) {
      // Step by step alone, a run would end before it reaches the newest levels.
      int next = random.nextInt(8) == 0 ? FeatureLevel.newest() : level + 1;
      level = drains ? next : FeatureLevel.DRAINING;
      model.pass(clock);
      model.continueAt(level);
      Entry raise = TestMachine.membership(id.index(), clock, level);
      append(raise, new Request(null, new Command.CloseSession(0)), "");
      return;
    }
    Request request = drains ? requests.nextWhileDraining() : requests.next();
    if (random.nextInt(level >= FeatureLevel.ANY_NODE ? 2 : 100) == 0) {
      request =
          new Request(
                  request.once(),
                  level > FeatureLevel.ANY_NODE && random.nextBoolean()
                      ? wholeRequests.withFences()
                      : wholeRequests.command(id.index()))
              .by(request.caller());
    }
    if (level >= FeatureLevel.SAFE_DEFAULTS - 1 && random.nextInt(3) == 0) {
      request = new Request(request.once(), requests.contest()).by(request.caller());
    }
    if (level >= FeatureLevel.SAFE_DEFAULTS - 1 && random.nextInt(4) == 0) {
      request = requests.endingLease(request);
    }
    Entry entry =
        new Entry(id, EntryKind.COMMAND, clock, RequestCodec.encode(request).asReadOnlyBuffer());
    append(entry, request, Descriptions.of(model.apply(id, clock, request)));
  }

  private void append(Entry entry, Request request, String outcome) {
    log.add(entry);
    sources.add(request);
    expected.add(outcome);
    twin.apply(List.of(entry));
    hashes.add(twin.stateHash());
  }

  /** Applies the entries that the machine has not applied yet, in batches. */
  private void applyRest() {
    while (machine.appliedIndex() < log.size()) {
      int from = (int) machine.appliedIndex();
      int offered = Math.min(log.size(), from + 1 + random.nextInt(10));
      List<Outcome> outcomes = machine.apply(log.subList(from, offered));
      int toExclusive = from + outcomes.size();
      for (int i = from; i < toExclusive; i++) {
        if (log.get(i).kind() == EntryKind.COMMAND) {
          Outcome outcome = outcomes.get(i - from);
          outcomeKinds.add(kind(outcome));
          assertThat(Descriptions.of(outcome))
              .as("outcome %s of entry %s, %s", outcome, log.get(i).id(), sources.get(i))
              .isEqualTo(expected.get(i));
        }
      }
      assertThat(machine.stateHash())
          .as(
              "hash after entries %d to %d, %s",
              from + 1, toExclusive, sources.subList(from, toExclusive))
          .isEqualTo(hashes.get(toExclusive));
    }
    assertThat(machine.revision()).isEqualTo(model.revision());
    assertThat(machine.compactedRevision()).isEqualTo(model.compactedRevision());
    assertThat(machine.sessions()).hasSameSizeAs(model.sessions());
  }

  private static String kind(Outcome outcome) {
    String name = outcome.getClass().getSimpleName();
    return switch (outcome) {
      case Outcome.TxnDone done -> name + " " + done.dialect();
      case Outcome.Fenced fenced -> name + " " + fenced.reason();
      case Outcome.Impossible impossible -> name + " " + impossible.reason();
      default -> name;
    };
  }

  /** Unlike the twin, it writes even small deletions in pieces, and may have hardly any cache. */
  private KvStateMachine open() {
    StateSizes caches = log.size() % 2 == 0 ? StateSizes.STANDARD : new StateSizes(200, 0, 1);
    return new KvStateMachine(
        crashing.store(), BOUNDS, SmallBounds.inPieces(caches, 1 + log.size() % 3));
  }

  private void crash() {
    crashing.crash();
    machine = open();
    assertThat(machine.appliedIndex()).isLessThanOrEqualTo(log.size());
    assertThat(machine.stateHash()).isEqualTo(hashes.get((int) machine.appliedIndex()));
    applyRest();
  }

  private long versionsStored() {
    long count = 0;
    byte[] from = {Layout.HISTORY};
    try (Store.Cursor rows =
        crashing.store().scan(from, Layout.endOf(Layout.HISTORY), Store.Direction.ASCENDING)) {
      for (; rows.valid(); rows.next()) {
        count++;
      }
    }
    return count;
  }

  private void read(Query query) {
    assertThat(Descriptions.of(machine.read(query)))
        .as("answer to %s at revision %d", query, machine.revision())
        .isEqualTo(Descriptions.of(model.read(query)));
    if (query instanceof Query.Scan scan) {
      try (StateView view = machine.view(scan)) {
        assertThat(Descriptions.of(view.read(scan, () -> {})))
            .as("answer of a view to %s", query)
            .isEqualTo(Descriptions.of(model.read(query)));
      }
    }
  }
}
