package dev.palisade.kv.backup.rollback;

import dev.palisade.kv.state.store.TermStart;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/** The history of the node that a {@link RollbackCheck} guards; a port. Thread-safe. */
public interface OwnPast {
  /** An entry that a state has applied, with the state's timestamp after it. */
  record Position(long index, long term, long hlc) {}

  /** Where its state was before the node took part. */
  Position start();

  /** Whether a restore has made its folder, and this is the first start on it. */
  boolean isRestored();

  /** That of its cluster, by its state or its log; 0 if neither has one. */
  long identity() throws IOException;

  /** The record at this index of its log, committed or not. */
  Optional<ByteBuffer> logged(long index) throws IOException;

  long appliedIndex();

  /** Where its terms began, the oldest first. */
  List<TermStart> termStarts();

  boolean knowsLeader();
}
