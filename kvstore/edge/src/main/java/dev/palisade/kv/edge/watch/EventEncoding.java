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
 */
public record EventEncoding(ToIntFunction<WatchEvent> bytesOf, long mostBytes) {
  /** The oldest Java client takes 64 MiB, and would ask for a longer message again and again. */
  public static final EventEncoding NATIVE =
      new EventEncoding(
          event -> CodedOutputStream.computeMessageSize(WatchRevision.EVENTS_FIELD_NUMBER, event),
          63 << 20);
}
