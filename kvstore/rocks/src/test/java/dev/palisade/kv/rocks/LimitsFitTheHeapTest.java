package dev.palisade.kv.rocks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.access.Caller;
import dev.palisade.kv.access.Credential;
import dev.palisade.kv.access.Interval;
import dev.palisade.kv.access.Role;
import dev.palisade.kv.access.Rule;
import dev.palisade.kv.access.Verb;
import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.codec.RequestCodec;
import dev.palisade.kv.state.command.Bounds;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Limits;
import dev.palisade.kv.state.command.LockShare;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Request;
import dev.palisade.kv.state.lease.LeaseView;
import dev.palisade.raft.Entry;
import dev.palisade.raft.EntryId;
import dev.palisade.raft.EntryKind;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Fills the state machine with everything that clients can make it keep, up to every limit at once.
 * It must not need more heap than its share of the memory plan in docs/operate/sizing.md. {@code
 * AllLimitsAtOnceIT} adds the clients of a real node.
 */
@Isolated("measures what the whole heap holds")
@Tag("slow")
class LimitsFitTheHeapTest {
  /**
   * What this test fills of that share: all but the quotas, and the times of leases on a leader.
   */
  private static final long SHARE_BYTES = 53L << 20;

  /** Small, because memtables have a share of their own. */
  private static final int MEMTABLE_BYTES = 1 << 20;

  private static final Bounds BOUNDS = Bounds.STANDARD;

  /** Owns all leases and sessions, and has the longest name. */
  private static final Caller CALLER = new Caller.Known("c".repeat(128), 1);

  @TempDir Path folder;
  private final List<Entry> batch = new ArrayList<>();
  private final List<Outcome> refused = new ArrayList<>();
  private long lastIndex;

  @Test
  void everythingThatIsKeptTogetherTakesNoMoreThanItsShare() {
    long before = usedBytes();
    try (RocksStore store = new RocksStore(folder.resolve("db"), MEMTABLE_BYTES)) {
      KvStateMachine machine = new KvStateMachine(store);
      fillFences(machine);
      fillPrefixes(machine);
      fillRoles(machine);
      fillLeases(machine);
      fillPlaces(machine);
      fillSessions(machine);

      long running = usedBytes() - before;
      assertThat(running).as("bytes kept after running").isLessThan(SHARE_BYTES);
      assertThat(machine.sessions()).hasSize(BOUNDS.sessions());
      machine = null;

      KvStateMachine again = new KvStateMachine(store);
      long opened = usedBytes() - before;
      assertThat(opened).as("bytes kept after opening").isLessThan(SHARE_BYTES);
      assertThat(again.sessions()).hasSize(BOUNDS.sessions());
      System.out.printf("kept: %,d bytes after running, %,d after opening%n", running, opened);
    }
  }

  /** The longest names and holders. */
  private void fillFences(KvStateMachine machine) {
    for (int i = 0; i < BOUNDS.fences(); i++) {
      String name = "%0256d".formatted(i);
      run(machine, null, new Command.Grant(name, "h".repeat(Limits.HOLDER_BYTES), false));
    }
    apply(machine);
    assertThat(refused).isEmpty();
    run(machine, null, new Command.Grant("one more", "", false));
    requireRefusal(machine, "limit of 100,000 fences");
  }

  /** Short ones, because they have the most overhead. */
  private void fillPrefixes(KvStateMachine machine) {
    String fence = "%0256d".formatted(0);
    byte[] prefix = new byte[4];
    for (int i = 0; refused.isEmpty(); i++) {
      prefix = new byte[] {(byte) (i >> 24), (byte) (i >> 16), (byte) (i >> 8), (byte) i};
      run(machine, null, new Command.Protect(prefix, fence));
    }
    batch.clear();
    lastIndex = machine.appliedIndex();
    refused.clear();
    run(machine, null, new Command.Protect(prefix, fence));
    requireRefusal(machine, "all prefixes together take");
  }

  /** Small ones, because they have the most overhead. */
  private void fillRoles(KvStateMachine machine) {
    Interval one = Interval.of(new byte[] {1});
    Rule rule = new Rule(List.of(Verb.values()), one, one);
    for (int i = 0; i < 1_024; i++) {
      run(machine, null, new Command.PutRole(new Role("r" + i, List.of(rule))));
    }
    for (int i = 0; refused.isEmpty(); i++) {
      String name = "p" + i;
      run(machine, null, new Command.PutPrincipal(name, List.of("r" + i % 1_024)));
      run(machine, null, certificate(name, name));
    }
    refused.clear();
    run(machine, null, certificate("p0", "c".repeat(512)));
    requireRefusal(machine, "all roles and principals together take");
  }

  private static Command certificate(String principal, String name) {
    return new Command.AddCredential(principal, new Credential.Certificate(0, name));
  }

  private void fillLeases(KvStateMachine machine) {
    for (int i = 0; i < BOUNDS.leases(); i++) {
      run(machine, null, new Command.GrantLease(60_000));
    }
    apply(machine);
    assertThat(refused).isEmpty();
    run(machine, null, new Command.GrantLease(60_000));
    requireRefusal(machine, "limit of 100,000 leases");
  }

  /** Held locks with the shortest names, one for each lease: these have the most overhead. */
  private void fillPlaces(KvStateMachine machine) {
    LeaseView lease = machine.ownership().leasesAfter(0, 1).getFirst();
    for (int i = 0; refused.isEmpty(); i++) {
      String name = "%0256d".formatted(i);
      run(machine, null, new Command.Acquire(name, lease.id() + i, "", LockShare.EXCLUSIVE, false));
    }
    requireRefusal(machine, "bytes for places in locks reached");
  }

  /**
   * The maximum number of answers, of the largest size that stays in memory, and a refusal in each
   * session.
   */
  private void fillSessions(KvStateMachine machine) {
    long first = lastIndex + 1;
    for (int i = 0; i < BOUNDS.sessions(); i++) {
      run(machine, null, new Command.OpenSession(60_000));
    }
    apply(machine);
    Command command = new Command.Release(new Command.Guard("f".repeat(45), 1));
    int answers = 0;
    for (long sequence = 1; answers < BOUNDS.answers(); sequence++) {
      for (int i = 0; i < BOUNDS.sessions() && answers < BOUNDS.answers(); i++, answers++) {
        run(machine, new Request.Once(first + i, sequence, 0), command);
      }
    }
    apply(machine);
    refused.clear();
    for (int i = 0; i < BOUNDS.sessions(); i++) {
      run(machine, new Request.Once(first + i, Limits.UNACKNOWLEDGED, 0), command);
    }
    requireRefusal(machine, "no room for another answer");
  }

  private void requireRefusal(KvStateMachine machine, String words) {
    apply(machine);
    assertThat(refused).isNotEmpty().allMatch(outcome -> outcome.toString().contains(words));
    refused.clear();
  }

  private void run(KvStateMachine machine, Request.@Nullable Once once, Command command) {
    EntryId id = new EntryId(++lastIndex, 1);
    batch.add(
        new Entry(
            id,
            EntryKind.COMMAND,
            lastIndex,
            RequestCodec.encode(new Request(once, command).by(CALLER)).asReadOnlyBuffer()));
    if (batch.size() == 1_000) {
      apply(machine);
    }
  }

  private void apply(KvStateMachine machine) {
    while (!batch.isEmpty()) {
      List<Outcome> outcomes = machine.apply(batch);
      batch.subList(0, outcomes.size()).clear();
      for (Outcome outcome : outcomes) {
        if (outcome instanceof Outcome.Invalid) {
          refused.add(outcome);
        }
      }
    }
  }

  private static long usedBytes() {
    long least = Long.MAX_VALUE;
    for (int i = 0; i < 4; i++) {
      System.gc();
      least =
          Math.min(least, Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory());
    }
    return least;
  }
}
