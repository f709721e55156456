package dev.palisade.kv.edge.watch;

import com.google.protobuf.CodedOutputStream;
import dev.palisade.proto.kv.WatchEvent;
import dev.palisade.proto.kv.WatchRevision;
import java.util.function.ToIntFunction;

/**
 * How an API writes events into a message. Use constants: a wide revision is measured once for
 * each.
 *
 * @param bytesOf what an event adds to its message; any thread calls it
 * @param mostBytes of the events of one message
 * @param mostEvents of one message
 */
public record EventEncoding(ToIntFunction<WatchEvent> bytesOf, long mostBytes, int mostEvents) {
  /**
   * A client may take only 64 MiB, and have a small heap. It would ask again and again for a
   * message that it cannot decode.
   */
  public static final EventEncoding NATIVE =
      new EventEncoding(
          event -> CodedOutputStream.computeMessageSize(WatchRevision.EVENTS_FIELD_NUMBER, event),
          63 << 20,
          100_000);
}
