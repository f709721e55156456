package dev.palisade.kv.etcd.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.StringValue;
import com.google.protobuf.WireFormat;
import com.google.protobuf.util.JsonFormat;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/**
 * Turns one serialized answer into JSON as its bytes come, cut anywhere. It writes what protobuf's
 * {@link JsonFormat} writes, which needs the whole message. It knows only the types of fields that
 * etcd's answers have. Not thread-safe.
 */
final class JsonTranscoder {
  /** A long value is encoded in steps, so that it is not copied as a whole. */
  private static final int STEP_BYTES = 48 << 10;

  /** Base64 pads anything but whole groups. */
  private static final int GROUP_BYTES = 3;

  /** A message whose end has not come yet. */
  private static final class Open {
    final Descriptor type;
    final long end;
    @Nullable FieldDescriptor last;

    Open(Descriptor type, long end) {
      this.type = type;
      this.end = end;
    }
  }

  private final ArrayDeque<Open> open = new ArrayDeque<>(4);
  private final String before;
  private final String after;
  private boolean hasBegun;
  private long position;

  /** Null while a tag is being read. */
  private @Nullable FieldDescriptor field;

  private long varint;
  private int varintBits;

  /** What is still to come of a value of bytes or of text. */
  private long missingBytes;

  /** What has come of that value and is not written: less than a group, or the text so far. */
  private ByteString carried = ByteString.EMPTY;

  /** For a message of this type and length, whose JSON stands between these two texts. */
  JsonTranscoder(Descriptor type, int length, String before, String after) {
    open.push(new Open(type, length));
    this.before = before;
    this.after = after;
  }

  /**
   * The JSON that the next bytes add; it may be empty.
   *
   * @throws IllegalArgumentException if protobuf would not have serialized the message so
   */
  ByteBuf next(ByteString bytes) {
    ByteBuf json = Unpooled.buffer(bytes.size() + bytes.size() / 2 + 256);
    if (!hasBegun) {
      hasBegun = true;
      write(before + "{", json);
      closeEnded(json);
    }
    for (ByteBuffer part : bytes.asReadOnlyByteBufferList()) {
      while (part.hasRemaining()) {
        read(part, json);
        closeEnded(json);
      }
    }
    return json;
  }

  boolean isComplete() {
    return open.isEmpty();
  }

  private void read(ByteBuffer from, ByteBuf json) {
    if (field != null && missingBytes > 0) {
      readContent(field, from, json);
      return;
    }
    byte next = from.get();
    position++;
    varint |= (long) (next & 0x7f) << varintBits;
    varintBits += 7;
    if (next < 0) {
      return;
    }
    long number = varint;
    varint = 0;
    varintBits = 0;
    if (field == null) {
      field = fieldOf((int) number);
    } else {
      beginValue(field, number, json);
    }
  }

  private FieldDescriptor fieldOf(int tag) {
    FieldDescriptor found =
        open.element().type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
    if (found == null || found.getLiteType().getWireType() != WireFormat.getTagWireType(tag)) {
      throw malformed("no field has the tag " + tag);
    }
    return found;
  }

  /** The number is the value itself, or its length. */
  private void beginValue(FieldDescriptor of, long number, ByteBuf json) {
    field = null;
    if (number == 0 && !of.isRepeated() && !of.hasPresence()) {
      return;
    }
    writeName(of, json);
    switch (of.getType()) {
      case MESSAGE -> {
        json.writeByte('{');
        open.push(new Open(of.getMessageType(), position + fitting(number)));
      }
      case BYTES, STRING -> {
        missingBytes = fitting(number);
        field = number == 0 ? null : of;
        write(number == 0 ? "\"\"" : "\"", json);
      }
      case INT64 -> write("\"" + number + "\"", json);
      case UINT64 -> write("\"" + Long.toUnsignedString(number) + "\"", json);
      case UINT32 -> write(Integer.toUnsignedString((int) number), json);
      case BOOL -> write(Boolean.toString(number != 0), json);
      case ENUM -> {
        EnumValueDescriptor known = of.getEnumType().findValueByNumber((int) number);
        write(known == null ? Long.toString(number) : "\"" + known.getName() + "\"", json);
      }
      default -> throw malformed(of.getName() + " has the unsupported type " + of.getType());
    }
  }

  private long fitting(long length) {
    if (length < 0 || length > open.element().end - position) {
      throw malformed("a field of " + length + " bytes exceeds it");
    }
    return length;
  }

  private void writeName(FieldDescriptor of, ByteBuf json) {
    FieldDescriptor last = open.element().last;
    open.element().last = of;
    if (of.equals(last) && of.isRepeated()) {
      json.writeByte(',');
      return;
    }
    if (last != null) {
      if (of.getNumber() <= last.getNumber()) {
        throw malformed(of.getName() + " follows " + last.getName());
      }
      write(last.isRepeated() ? "]," : ",", json);
    }
    json.writeByte('"');
    write(of.getName(), json);
    write(of.isRepeated() ? "\":[" : "\":", json);
  }

  private void readContent(FieldDescriptor of, ByteBuffer from, ByteBuf json) {
    int count = (int) Math.min(missingBytes, Math.min(from.remaining(), STEP_BYTES));
    byte[] content = new byte[carried.size() + count];
    carried.copyTo(content, 0);
    from.get(content, carried.size(), count);
    position += count;
    missingBytes -= count;
    int written = 0;
    if (of.getType() == FieldDescriptor.Type.BYTES) {
      written = content.length - (missingBytes == 0 ? 0 : content.length % GROUP_BYTES);
      json.writeBytes(Base64.getEncoder().encode(ByteBuffer.wrap(content, 0, written)));
    } else if (missingBytes == 0) {
      written = content.length;
      write(escaped(new String(content, UTF_8)), json);
    }
    carried = ByteString.copyFrom(content, written, content.length - written);
    if (missingBytes == 0) {
      json.writeByte('"');
      field = null;
    }
  }

  private void closeEnded(ByteBuf json) {
    while (!open.isEmpty() && open.element().end == position) {
      if (field != null || varintBits > 0) {
        throw malformed("it ends within a field");
      }
      FieldDescriptor last = open.pop().last;
      write(last != null && last.isRepeated() ? "]}" : "}", json);
      if (open.isEmpty()) {
        write(after, json);
      }
    }
  }

  private static String escaped(String text) {
    try {
      String quoted = JsonFormat.printer().print(StringValue.of(text));
      return quoted.substring(1, quoted.length() - 1);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("only a field of the type Any can fail", e);
    }
  }

  private static void write(String text, ByteBuf json) {
    ByteBufUtil.writeUtf8(json, text);
  }

  private IllegalArgumentException malformed(String why) {
    return new IllegalArgumentException(
        "malformed %s at byte %,d: %s".formatted(open.element().type.getName(), position, why));
  }
}
