package dev.palisade.kv.server.disk;

import static dev.palisade.raft.jobs.Job.OnFailure.REPORT;

import dev.palisade.kv.state.store.StateStorage;
import dev.palisade.kv.state.store.StoreException;
import dev.palisade.raft.jobs.Job;
import dev.palisade.raft.replica.Replica;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets the nodes do heavy work in turn. All apply the same entries, so they would all write their
 * memtables and take snapshots at once. Instead, each does in its turn what would soon be due.
 * Turns go by the wall clock; a wrong one costs only speed. One caller at a time.
 */
public final class Chores {
  public static final Job JOB = Job.periodic("chores", 500, REPORT);

  private static final Logger LOG = LoggerFactory.getLogger("palisade.node");
  private static final long TURN_MILLIS = 3_000;
  private static final int TURNS = 3;

  /**
   * A merge outlasts a turn, so only every fourth turn begins one. Those rotate among the nodes
   * too.
   */
  private static final int TURNS_A_MERGE = 4;

  /** For so long, the replay and the first clients need the processors. */
  private static final long LOOKS_OF_A_START = 20_000 / JOB.periodMillis();

  private final Replica<?> replica;
  private final StateStorage storage;
  private long round;
  private long looks;

  public Chores(Replica<?> replica, StateStorage storage) {
    this.replica = replica;
    this.storage = storage;
  }

  public void look() {
    lookAt(System.currentTimeMillis());
  }

  void lookAt(long wallMillis) {
    int rank = replica.membership().voters().indexOf(replica.self());

    long now = Math.floorDiv(wallMillis - rank * TURN_MILLIS, TURNS * TURN_MILLIS);
    boolean beginsTurn = round != 0 && now != round;
    round = now;
    try {
      if (beginsTurn) {
        storage.flushIfSoonFull();
        replica.snapshotter().takeIfSoonDue();
        if (storage.isCheckDue() && replica.applier().appliedIndex() > 0) {
          replica.snapshotter().takeNow(_ -> {});
        }
      }
      storage.mergeInTurn(++looks > LOOKS_OF_A_START && mayMerge(rank, wallMillis));
    } catch (StoreException e) {
      LOG.debug("the state misses its turn: {}", e.getMessage()); // Its next write reports more.
    }
  }

  /** Nothing but the position among the voters counts, so nodes of any sizes alternate. */
  static boolean mayMerge(int rank, long wallMillis) {
    long turn = Math.floorDiv(wallMillis, TURN_MILLIS);
    return turn % TURNS_A_MERGE == 0 && (turn - rank) % TURNS == 0;
  }
}
