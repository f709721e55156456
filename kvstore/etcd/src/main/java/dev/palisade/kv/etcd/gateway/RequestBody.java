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

  /** In direct memory, where the memory plan has room for partial messages. */
  private ByteBuf bytes = Unpooled.EMPTY_BUFFER;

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
    if (count == 0) {
      return true;
    }
    if (count > bytes.writableBytes()) {
      resize(bytes.readableBytes() + count + bytes.readableBytes() / 4);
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
    if (count == 0) {
      return "";
    }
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
    held.accept(-count);
    if (bytes.readerIndex() >= bytes.readableBytes()) {
      resize(bytes.readableBytes());
    }
  }

  private void resize(int capacity) {
    ByteBuf old = bytes;
    bytes = capacity == 0 ? Unpooled.EMPTY_BUFFER : Unpooled.directBuffer(capacity).writeBytes(old);
    old.release();
  }
}
