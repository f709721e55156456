package dev.palisade.kv.edge.watch;

import dev.palisade.kv.state.ChangeReader;
import dev.palisade.kv.state.ChangeReader.StoredRevision;
import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.proto.kv.Error;
import org.jspecify.annotations.Nullable;

/** Passes over the changes of a wide revision once, for many watches, in steps of limited work. */
abstract class RevisionScan implements StoreReads.Read {
  private static final int CHANGES_BETWEEN_PAUSES = 256;

  /** The work for a change whose values are not read. */
  private static final int CHANGE_BYTES = 64;

  final long revision;
  final WatchSizes sizes;
  private long compactedRevision;
  private boolean isLost;

  RevisionScan(long revision, WatchSizes sizes) {
    this.revision = revision;
    this.sizes = sizes;
  }

  abstract boolean hasNext(StoredRevision stored);

  /** Handles the next change; returns the bytes that it has read for it. */
  abstract long next(StoredRevision stored);

  @Override
  public final long fromRevision() {
    return revision;
  }

  @Override
  public boolean prepare(KvStateMachine machine) {
    compactedRevision = machine.compactedRevision();
    return machine.revision() >= revision;
  }

  @Override
  public final boolean step(ChangeReader changes, Runnable pause) {
    isLost = revision <= changes.compactedRevision();
    if (isLost) {
      return true;
    }
    StoredRevision stored = changes.open(revision);
    long bytes = 0;
    for (int passed = 1; hasNext(stored); passed++) {
      if (bytes >= sizes.stepBytes()) {
        return false;
      }
      bytes += CHANGE_BYTES + next(stored);
      if (passed % CHANGES_BETWEEN_PAUSES == 0) {
        pause.run();
      }
    }
    return true;
  }

  /** The error for its watches if a compaction has overtaken it; otherwise null. */
  final @Nullable Error compaction() {
    return isLost ? WireWatches.compacted(revision, compactedRevision) : null;
  }
}
