package dev.palisade.raft.transport;

import com.google.protobuf.ByteString;
import dev.palisade.proto.raft.PeerFrame;
import dev.palisade.raft.EntryId;
import dev.palisade.raft.replica.spi.TracedEntry;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Says which entries are traced, inside the next frame of a link: frames of their own would cost
 * more than all the rest of a trace. Not thread-safe.
 */
final class TraceNotes {
  private static final int NOTE_BYTES = 2 * Long.BYTES + TracedEntry.TRACE_PARENT_LENGTH;
  private static final int MOST_NOTES = 16;

  private final ByteBuffer waiting = ByteBuffer.allocate(MOST_NOTES * NOTE_BYTES);

  /** Drops the note if too many wait. */
  void add(TracedEntry traced) {
    if (waiting.hasRemaining()) {
      waiting.putLong(traced.entry().index()).putLong(traced.entry().term());
      waiting.put(traced.traceParent().getBytes(StandardCharsets.ISO_8859_1));
    }
  }

  /** Moves the waiting notes into a frame. */
  PeerFrame attachTo(PeerFrame frame) {
    if (waiting.position() == 0) {
      return frame;
    }
    ByteString notes = ByteString.copyFrom(waiting.flip());
    waiting.clear();
    return frame.toBuilder().setTraced(notes).build();
  }

  /**
   * The notes in a frame.
   *
   * @throws IllegalArgumentException if they are invalid
   */
  static List<TracedEntry> of(PeerFrame frame) {
    int bytes = frame.getTraced().size();
    if (bytes == 0) {
      return List.of();
    }
    if (bytes % NOTE_BYTES != 0 || bytes > MOST_NOTES * NOTE_BYTES) {
      throw new IllegalArgumentException(
          "invalid list of traced entries of %d bytes; expected up to %d of %d bytes each"
              .formatted(bytes, MOST_NOTES, NOTE_BYTES));
    }
    List<TracedEntry> notes = new ArrayList<>();
    byte[] traceParent = new byte[TracedEntry.TRACE_PARENT_LENGTH];
    for (ByteBuffer in = frame.getTraced().asReadOnlyByteBuffer(); in.hasRemaining(); ) {
      EntryId entry = new EntryId(in.getLong(), in.getLong());
      in.get(traceParent);
      notes.add(new TracedEntry(entry, new String(traceParent, StandardCharsets.ISO_8859_1)));
    }
    return notes;
  }
}
