package dev.palisade.kv.edge.write;

import dev.palisade.kv.edge.admission.Space;
import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.command.Query;
import dev.palisade.raft.clock.Hlc;

/**
 * Keeps automatic compaction away from young revisions. The age of a revision is the distance of
 * its timestamp from that of the last entry, so every leader sees the same. Used by the applying
 * thread.
 */
final class LeastAge {
  /**
   * From this share of the disk or of the state's limit on, the age does not count. The store frees
   * space with a delay, so this is well before health warns and the leader refuses data.
   */
  static final double SHORT_OF_ROOM = 0.7;

  /** A search reads about twenty rows, so its result serves for this long. */
  private static final long SEARCH_EVERY_MILLIS = 100;

  private static final byte[] ANY_KEY = {0};

  private final long keepMillis;
  private final Space space;
  private long searchedAtMillis;
  private long oldEnough;

  /**
   * Creates it for this age.
   *
   * @param keepSeconds for how long a revision stays readable after the next one; 0 for no time
   */
  LeastAge(long keepSeconds, Space space) {
    keepMillis = keepSeconds * 1_000;
    this.space = space;
  }

  /** The highest revision that may be compacted now; 0 if none may. */
  long mostToCompact(KvStateMachine machine) {
    if (keepMillis == 0 || space.used() >= SHORT_OF_ROOM) {
      return machine.revision();
    }
    long nowMillis = Hlc.millis(machine.lastHlc());
    if (nowMillis > keepMillis && nowMillis - searchedAtMillis >= SEARCH_EVERY_MILLIS) {
      searchedAtMillis = nowMillis;
      Query.At then = new Query.At.Hlc(Hlc.of(nowMillis - keepMillis, 0));
      if (machine.read(new Query.Get(ANY_KEY, then)) instanceof Query.Answer.Got got) {
        // One before the newest of that time: clients of etcd cannot read the compacted revision.
        oldEnough = machine.revisionOf(machine.ordinalOf(got.revision()) - 1);
      }
    }
    return oldEnough;
  }
}
