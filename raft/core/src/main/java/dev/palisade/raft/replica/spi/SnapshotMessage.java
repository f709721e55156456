package dev.palisade.raft.replica.spi;

import dev.palisade.raft.replica.spi.SnapshotStore.Part;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The messages between two replicas while one fetches a snapshot from the other. They may be lost,
 * duplicated or reordered: the replica repeats a request that gets no answer.
 */
public sealed interface SnapshotMessage {
  /** The name of the snapshot on the replica that has it. */
  String reference();

  /** Requests of the replica that fetches. */
  sealed interface Question extends SnapshotMessage {}

  /** Answers of the replica that has the snapshot. */
  sealed interface Answer extends SnapshotMessage {}

  /** Which parts does the snapshot have? */
  record AskParts(String reference) implements Question {}

  /**
   * Which bytes does a part have from {@code offset} on?
   *
   * @param maxBytes the limit for the answer; at least 1
   */
  record AskBytes(String reference, String part, long offset, int maxBytes) implements Question {}

  /** Its parts. */
  record Parts(String reference, List<Part> parts) implements Answer {}

  /**
   * Bytes of a part.
   *
   * @param crc32c of these bytes
   */
  record Bytes(String reference, String part, long offset, int crc32c, ByteBuffer bytes)
      implements Answer {}

  /** The snapshot does not exist, or no longer exists. */
  record Gone(String reference) implements Answer {}
}
