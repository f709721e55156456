package dev.palisade.raft.replica.snapshot;

import dev.palisade.raft.NodeId;
import dev.palisade.raft.Snapshot;
import dev.palisade.raft.replica.spi.SnapshotMessage;
import dev.palisade.raft.replica.spi.SnapshotMessage.AskBytes;
import dev.palisade.raft.replica.spi.SnapshotMessage.AskParts;
import dev.palisade.raft.replica.spi.SnapshotStore;
import dev.palisade.raft.replica.spi.SnapshotStore.Incoming;
import dev.palisade.raft.replica.spi.SnapshotStore.Want;
import dev.palisade.raft.replica.spi.Transport;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Fetches one snapshot: requests the list of its parts, then their bytes, one request at a time,
 * and repeats a request that gets no answer. The size of a request follows the speed of the line.
 * Not thread-safe.
 */
final class SnapshotFetch {
  /** The state of the fetch. */
  enum State {
    UNDER_WAY,
    DONE,
    FAILED
  }

  /** How long to wait for an answer. */
  private static final long PATIENCE_NANOS = 1_000_000_000;

  /**
   * After this many requests in a row without an answer, the sender counts as gone. It answers none
   * while it takes a snapshot, and the offer of another leader ends the fetch anyway.
   */
  private static final int MOST_SILENCES = 60;

  /** The size of the first request, which even a narrow line carries in time. */
  private static final int LEAST_BYTES = 64 << 10;

  /** A late answer may still be on its way, and whole copies of it would clog the line. */
  private static final int REPEATED_BYTES = 4 << 10;

  private final NodeId from;
  private final Snapshot snapshot;
  private final SnapshotStore store;
  private final Transport transport;
  private final int chunkBytes;
  private @Nullable Incoming incoming;
  private long deadlineNanos;
  private int silences;
  private long requestBytes = LEAST_BYTES;
  private State state = State.UNDER_WAY;

  SnapshotFetch(
      NodeId from, Snapshot snapshot, SnapshotStore store, Transport transport, int chunkBytes) {
    this.from = from;
    this.snapshot = snapshot;
    this.store = store;
    this.transport = transport;
    this.chunkBytes = chunkBytes;
  }

  Snapshot snapshot() {
    return snapshot;
  }

  State state() {
    return state;
  }

  /** When to check again, even if no answer arrives. */
  long deadlineNanos() {
    return deadlineNanos;
  }

  /** Sends the next request. */
  void ask(long nowNanos) {
    deadlineNanos = nowNanos + PATIENCE_NANOS;
    Want want = incoming == null ? null : incoming.next();
    if (want == null) {
      transport.ask(from, new AskParts(snapshot.reference()));
    } else {
      long most = Math.min(chunkBytes, silences == 0 ? requestBytes : REPEATED_BYTES);
      int bytes = (int) Math.min(most, want.bytes());
      transport.ask(from, new AskBytes(snapshot.reference(), want.part(), want.offset(), bytes));
    }
  }

  void timePassed(long nowNanos) {
    if (nowNanos - deadlineNanos < 0) {
      return;
    }
    silences++;
    if (silences >= MOST_SILENCES) {
      state = State.FAILED;
    } else {
      ask(nowNanos);
    }
  }

  /** Handles an answer; ignores unexpected and repeated ones. */
  void answered(NodeId by, SnapshotMessage.Answer answer, long nowNanos) throws IOException {
    if (!by.equals(from) || !answer.reference().equals(snapshot.reference())) {
      return;
    }
    switch (answer) {
      case SnapshotMessage.Gone _ -> state = State.FAILED;
      case SnapshotMessage.Parts(_, var parts) -> {
        if (incoming == null) {
          try {
            incoming = store.receive(snapshot, parts);
          } catch (SnapshotStore.UnfitPartsException e) {
            state = State.FAILED; // The leader will offer another one.
            return;
          }
          goOn(incoming, nowNanos);
        }
      }
      case SnapshotMessage.Bytes bytes -> {
        Incoming into = incoming;
        Want want = into == null ? null : into.next();
        if (into != null && want != null && isWanted(bytes, want)) {
          resize(bytes.bytes().remaining());
          into.write(bytes.bytes());
          goOn(into, nowNanos);
        } else if (!bytes.bytes().hasRemaining()) {
          // After a crash, the sender may have a shorter snapshot of the same name.
          state = State.FAILED;
        }
      }
    }
  }

  private void resize(int answeredBytes) {
    if (silences == 0) {
      requestBytes = Math.max(requestBytes, 2L * answeredBytes);
    } else if (silences > 1 || answeredBytes <= REPEATED_BYTES) {
      requestBytes = Math.max(LEAST_BYTES, requestBytes / 2);
    }
  }

  private void goOn(Incoming into, long nowNanos) throws IOException {
    silences = 0;
    if (into.next() != null) {
      ask(nowNanos);
    } else {
      state = into.finish() ? State.DONE : State.FAILED;
    }
  }

  private static boolean isWanted(SnapshotMessage.Bytes answer, Want want) {
    ByteBuffer bytes = answer.bytes();
    return answer.part().equals(want.part())
        && answer.offset() == want.offset()
        && bytes.hasRemaining()
        && bytes.remaining() <= want.bytes()
        && crc32c(bytes) == answer.crc32c();
  }

  static int crc32c(ByteBuffer bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes.duplicate());
    return (int) crc.getValue();
  }
}
