package dev.palisade.kv.state.command;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;

/**
 * Reads the output of {@link PayloadWriter}. Every method throws {@link MalformedPayloadException}
 * if the bytes end early or are malformed, and never allocates more than the remaining bytes. Not
 * thread-safe; the position of the given buffer does not change.
 */
public final class PayloadReader {
  private final ByteBuffer source;

  public PayloadReader(ByteBuffer source) {
    this.source = source.duplicate().order(ByteOrder.BIG_ENDIAN);
  }

  public int number8() {
    require(1);
    return Byte.toUnsignedInt(source.get());
  }

  public boolean bool() {
    int number = number8();
    if (number > 1) {
      throw malformed("a flag of " + number);
    }
    return number == 1;
  }

  public long varint() {
    long number = 0;
    for (int shift = 0; shift < Long.SIZE; shift += 7) {
      int group = number8();
      if (shift == 63 && group > 1) {
        throw malformed("a number of more than 64 bits");
      }
      number |= (group & 0x7FL) << shift;
      if (group < 0x80) {
        return number;
      }
    }
    throw malformed("a number without end");
  }

  public long number64() {
    require(Long.BYTES);
    return source.getLong();
  }

  public byte[] bytes() {
    byte[] bytes = new byte[length()];
    source.get(bytes);
    return bytes;
  }

  public String text() {
    byte[] bytes = bytes();
    String text = new String(bytes, StandardCharsets.UTF_8);
    // The decoder replaces bytes that are not UTF-8 with this character.
    boolean doubtful = text.indexOf('\uFFFD') >= 0;
    if (doubtful && !Arrays.equals(text.getBytes(StandardCharsets.UTF_8), bytes)) {
      throw malformed("text that is not UTF-8");
    }
    return text;
  }

  /** The number of items that follow, each with at least {@code leastBytesEach} bytes. */
  public int count(int leastBytesEach) {
    long count = varint();
    if (count < 0 || count > source.remaining() / leastBytesEach) {
      throw malformed(count + " items in " + source.remaining() + " bytes");
    }
    return (int) count;
  }

  /** A number that fits a non-negative int. */
  public int smallNumber() {
    long number = varint();
    if (number < 0 || number > Integer.MAX_VALUE) {
      throw malformed("a number of " + number);
    }
    return (int) number;
  }

  public boolean atEnd() {
    return !source.hasRemaining();
  }

  public void requireEnd() {
    if (source.hasRemaining()) {
      throw malformed(source.remaining() + " bytes after the end");
    }
  }

  public MalformedPayloadException malformed(String found) {
    return new MalformedPayloadException(
        "malformed payload: " + found + " before byte " + source.position());
  }

  private int length() {
    long length = varint();
    if (length < 0 || length > source.remaining()) {
      throw malformed("a length of " + length + " with " + source.remaining() + " bytes left");
    }
    return (int) length;
  }

  private void require(int bytes) {
    if (source.remaining() < bytes) {
      throw malformed("the end where " + bytes + " bytes were expected");
    }
  }

  /** A count, and that many items of at least this size. */
  public <T> List<T> list(int leastBytesEach, Supplier<T> item) {
    int count = count(leastBytesEach);
    if (count == 0) {
      return List.of();
    }
    List<T> items = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      items.add(item.get());
    }
    return List.copyOf(items);
  }
}
