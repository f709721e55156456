package dev.palisade.kv.etcd.gateway;

import dev.palisade.kv.edge.admission.ClientLimits;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The bytes of a request that have arrived and are not parsed yet. The body of a stream is a series
 * of JSON objects, which may arrive cut at any place. Not thread-safe.
 */
final class RequestBody {

  private final int mostBytes;
  private final LongConsumer held;
  private ByteBuf bytes = Unpooled.buffer(0);

  // How far the search for the end of the first object has come.
  private int searched;
  private int depth;
  private boolean isInString;
  private boolean isEscaped;

  /**
   * @param held gets each change of the number of bytes that this holds
   */
  RequestBody(int mostBytes, LongConsumer held) {
    this.mostBytes = mostBytes;
    this.held = held;
  }

  /** The largest request in base64, with room for the names of its fields. */
  static int mostBytes(ClientLimits.Requests limits) {
    return limits.maxBytes() / 2 * 3 + 512 * limits.maxTxnOps();
  }

  /** Copies these bytes; false if there is no room for them. */
  boolean add(ByteBuf more) {
    int count = more.readableBytes();
    if (count > mostBytes - bytes.readableBytes()) {
      return false;
    }
    bytes.writeBytes(more, more.readerIndex(), count);
    held.accept(count);
    dropBlanks();
    return true;
  }

  /** Takes the first object; null until its end has arrived. Its parser checks the rest. */
  @Nullable String takeObject() {
    while (searched < bytes.readableBytes()) {
      byte next = bytes.getByte(bytes.readerIndex() + searched++);
      if (isInString) {
        isInString = isEscaped || next != '"';
        isEscaped = !isEscaped && next == '\\';
      } else if (next == '{') {
        depth++;
      } else if (depth > 0) {
        isInString = next == '"';
        if (next == '}' && --depth == 0) {
          return take(searched);
        }
      } else {
        return take(searched); // It is not the beginning of an object.
      }
    }
    return null;
  }

  String takeAll() {
    return take(bytes.readableBytes());
  }

  void clear() {
    drop(bytes.readableBytes());
  }

  private String take(int count) {
    String text = bytes.toString(bytes.readerIndex(), count, StandardCharsets.UTF_8);
    drop(count);
    dropBlanks();
    return text;
  }

  /** A line break after an object must not look like a request that has stalled. */
  private void dropBlanks() {
    int text = bytes.forEachByte(Character::isWhitespace);
    drop(text < 0 ? bytes.readableBytes() : text - bytes.readerIndex());
  }

  private void drop(int count) {
    if (count == 0) {
      return;
    }
    searched = 0;
    bytes.skipBytes(count);
    if (bytes.readerIndex() >= bytes.readableBytes()) {
      bytes = Unpooled.buffer(bytes.readableBytes()).writeBytes(bytes);
    }
    held.accept(-count);
  }
}
