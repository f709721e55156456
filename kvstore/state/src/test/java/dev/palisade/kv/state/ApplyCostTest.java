package dev.palisade.kv.state;

import static dev.palisade.kv.state.TestMachine.bytes;
import static dev.palisade.kv.state.TestMachine.entry;
import static dev.palisade.kv.state.TestMachine.put;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Command.Guard;
import dev.palisade.kv.state.command.Command.KeyRange;
import dev.palisade.kv.state.command.FenceHistory;
import dev.palisade.kv.state.command.Limits;
import dev.palisade.kv.state.command.LockShare;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Request;
import dev.palisade.kv.state.store.Batch;
import dev.palisade.kv.state.store.MemoryStore;
import dev.palisade.kv.state.store.Store;
import dev.palisade.raft.Entry;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * How many rows applying reads and writes, and what it allocates. These counts do not depend on the
 * machine.
 */
class ApplyCostTest {
  private static final int KEYS = 100;

  private final CountingStore store = new CountingStore();
  private final KvStateMachine machine = new KvStateMachine(store);

  @Test
  void putsOfKeysInUseReadNothingAndWriteTwoRowsEachAndTwoForTheirBatch() {
    apply(putsOfAllKeys());
    store.forget();

    apply(putsOfAllKeys());

    assertThat(store.reads).isZero();
    assertThat(store.scans).isZero();
    // Latest and history of each put; the changes and the position of the batch.
    assertThat(store.rowsWritten).isEqualTo(2 * KEYS + 2);
  }

  /** The JIT compiler can only remove allocations, so this holds whatever it has compiled. */
  @Test
  void aPutOfAKeyInUseAllocatesLessThan2KiB() {
    Command[] puts = new Command[KEYS];
    Arrays.setAll(puts, i -> put("k" + i, "v".repeat(128)));
    apply(puts);
    apply(puts); // Loads the classes that only keys in use need.
    List<Entry> entries = entries(machine, puts);
    store.isDiscarding = true;
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    long before = threads.getCurrentThreadAllocatedBytes();
    List<Outcome> outcomes = machine.apply(entries);
    long bytesOfAPut = (threads.getCurrentThreadAllocatedBytes() - before) / KEYS;

    assertThat(outcomes).hasSize(KEYS);
    assertThat(bytesOfAPut).isLessThan(2 << 10);
  }

  @Test
  void putsOfKeysThatAreNotInUseAreLookedUpAtOnce() {
    apply(putsOfAllKeys());
    KvStateMachine again = new KvStateMachine(store);
    store.forget();

    again.apply(entries(again, putsOfAllKeys()));

    assertThat(store.severalAtOnce).isEqualTo(1);
    assertThat(store.reads).isZero();
  }

  @Test
  void aCompactionReadsTheChangesOnceAndLooksNoVersionUp() {
    for (int round = 0; round < 5; round++) {
      apply(putsOfAllKeys());
    }
    store.forget();

    apply(new Command.Compact(machine.revision()));

    // Of each batch the changes and, whether or not there are any, the tokens.
    assertThat(store.rowsDropped).isEqualTo(4 * KEYS + 2 * 5);
    assertThat(store.reads).isZero();
    // The time of the revision, the start of the changes, and reading them.
    assertThat(store.scans).isEqualTo(3);
  }

  @Test
  void aCompactionAfterAnotherKnowsWhereToBegin() {
    for (int round = 0; round < 5; round++) {
      apply(putsOfAllKeys());
    }
    apply(new Command.Compact(machine.revision() - KEYS / 2)); // Within the changes of a batch.
    store.forget();

    apply(new Command.Compact(machine.revision()));

    assertThat(store.rowsDropped).isEqualTo(KEYS / 2 + 2);
    assertThat(store.reads).isZero();
    assertThat(store.scans).isEqualTo(2);
  }

  @Test
  void deletingAKeyInUseReadsNothingButTheRange() {
    apply(putsOfAllKeys());
    store.forget();

    apply(new Command.Delete(KeyRange.ofKey(bytes("k7")), List.of(), false));

    assertThat(store.reads).isZero();
    assertThat(store.scans).isLessThanOrEqualTo(1);
  }

  /** docs/operate/sizing.md reserves 24 MiB of the heap for a turn of the applier. */
  @Test
  @Tag("long")
  void theEndOfALeaseWithManyLocksFitsIntoATurnOfTheApplier() {
    apply(new Command.GrantLease(60_000));
    List<Guard> refused = new ArrayList<>();
    for (int lock = 0; lock < Limits.LEASE_PLACES; lock++) {
      String name = "%0256d".formatted(lock);
      Command[] grants = new Command[2 * FenceHistory.KEPT];
      Arrays.fill(grants, new Command.Grant(name, "h".repeat(Limits.HOLDER_BYTES), false));
      long token = machine.revision();
      grants[grants.length - 1] = new Command.Release(new Guard(name, token + grants.length - 1));
      apply(grants);
      apply(new Command.Acquire(name, 1, "A", LockShare.EXCLUSIVE, true));
      for (int i = 0; i < FenceHistory.KEPT; i++) {
        refused.add(new Guard(name, token + FenceHistory.KEPT + i));
      }
      if (refused.size() == Limits.NOTED_REFUSALS || lock == Limits.LEASE_PLACES - 1) {
        apply(new Command.NoteRefusals(List.copyOf(refused)));
        refused.clear();
      }
    }
    assertThat(machine.ownership().leasesAfter(0, 1).getFirst().places())
        .isEqualTo(Limits.LEASE_PLACES);
    store.forget();

    apply(new Command.ExpireLeases(1, List.of(new Command.Expiring(1, 0))));

    assertThat(machine.ownership().hasNoLeases()).isTrue();
    assertThat(store.largestBatchBytes).isBetween(1L << 20, 24L << 20);
  }

  private static Command[] putsOfAllKeys() {
    Command[] puts = new Command[KEYS];
    for (int i = 0; i < KEYS; i++) {
      puts[i] = put("k" + i, "v");
    }
    return puts;
  }

  private void apply(Command... commands) {
    machine.apply(entries(machine, commands));
  }

  private static List<Entry> entries(KvStateMachine machine, Command... commands) {
    List<Entry> entries = new ArrayList<>();
    long index = machine.appliedIndex();
    for (Command command : commands) {
      index++;
      entries.add(entry(index, 1_000 * index, new Request(null, command)));
    }
    return entries;
  }

  private static final class CountingStore implements Store {
    private final MemoryStore memory = new MemoryStore();
    private int reads;
    private int severalAtOnce;
    private int scans;
    private int rowsWritten;
    private int rowsDropped;
    private long largestBatchBytes;

    /** So that the allocations of the store do not count. */
    private boolean isDiscarding;

    void forget() {
      reads = 0;
      severalAtOnce = 0;
      scans = 0;
      rowsWritten = 0;
      rowsDropped = 0;
      largestBatchBytes = 0;
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
      reads++;
      return memory.get(key);
    }

    @Override
    public List<byte @Nullable []> getAll(List<byte[]> keys) {
      severalAtOnce++;
      return memory.getAll(keys);
    }

    @Override
    public Cursor scan(byte[] from, byte[] toExclusive, Direction direction) {
      scans++;
      return memory.scan(from, toExclusive, direction);
    }

    @Override
    public Store snapshot() {
      return memory.snapshot();
    }

    @Override
    public void write(Batch batch) {
      for (Batch.Change change : batch.changes()) {
        if (change instanceof Batch.Change.Put) {
          rowsWritten++;
        } else {
          rowsDropped++;
        }
      }
      largestBatchBytes = Math.max(largestBatchBytes, batch.bytes());
      if (!isDiscarding) {
        memory.write(batch);
      }
    }

    @Override
    public void flush() {
      memory.flush();
    }

    @Override
    public void close() {}
  }
}
