package dev.palisade.sim.oracle;

import dev.palisade.raft.EntryId;
import dev.palisade.raft.NodeId;
import java.util.HashMap;

/**
 * Remembers the state hashes that replicas reported, and whether they were right. Not thread-safe.
 */
public final class StateReports {
  private record Report(NodeId by, EntryId at) {}

  private final HashMap<Report, Boolean> isRight = new HashMap<>();

  /** A replica reports the hash of its state. */
  public void reported(NodeId by, EntryId at, boolean right) {
    isRight.put(new Report(by, at), right);
  }

  /** A process that has outlived a return of older folders may still use these reports. */
  public void continueFrom(StateReports old) {
    isRight.putAll(old.isRight);
  }

  /** Whether the replica reported the right hash for this entry. */
  public boolean isRight(NodeId by, EntryId at) {
    return isRight.getOrDefault(new Report(by, at), false);
  }
}
