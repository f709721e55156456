package dev.palisade.raft.transport;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.WireFormat;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;

/**
 * Limits how many fields a message has, before it is parsed. An empty message within another one
 * takes two bytes on the wire and up to a hundred on the heap, so a few megabytes could fill the
 * heap of a node. Long values are few fields. Stateless, thread-safe.
 */
public final class FieldLimit {
  /** They take at most about 10 MiB. */
  static final int MOST_FIELDS = 131_072;

  /** The fields of a shorter message take less. */
  private static final int LEAST_CHECKED_BYTES = 64 << 10;

  /** Protobuf parses no deeper, and counting must not overflow the stack. */
  private static final int MOST_DEPTH = 100;

  private FieldLimit() {}

  /** The bytes of a message whose length is known, as gRPC expects them from the network. */
  private static final class Whole extends ByteArrayInputStream implements KnownLength {
    Whole(byte[] bytes) {
      super(bytes);
    }
  }

  /**
   * The same message, ready to be parsed.
   *
   * @param message the bytes, as a stream; anything else is returned as it is
   * @param method to which it was sent
   * @throws io.grpc.StatusRuntimeException with RESOURCE_EXHAUSTED if it has too many fields
   */
  @SuppressWarnings("unchecked") // Handlers take any stream of bytes.
  public static <Q> Q check(Q message, MethodDescriptor<Q, ?> method) {
    if (!(message instanceof InputStream stream)
        || !(method.getSchemaDescriptor() instanceof ProtoMethodDescriptorSupplier schema)) {
      return message;
    }
    try {
      // Compressed bytes expand as they are read, and their length is unknown.
      if (stream instanceof KnownLength && stream.available() < LEAST_CHECKED_BYTES) {
        return message;
      }
      byte[] bytes = stream instanceof KnownLength ? readKnown(stream) : stream.readAllBytes();
      if (bytes.length >= LEAST_CHECKED_BYTES) {
        Descriptor type = schema.getMethodDescriptor().getInputType();
        if (count(CodedInputStream.newInstance(bytes), type, MOST_FIELDS, MOST_DEPTH) < 0) {
          throw Status.RESOURCE_EXHAUSTED
              .withDescription("more than %,d fields in one message".formatted(MOST_FIELDS))
              .asRuntimeException();
        }
      }
      return (Q) new Whole(bytes);
    } catch (IOException e) {
      throw Status.INTERNAL.withCause(e).withDescription("unreadable").asRuntimeException();
    }
  }

  private static byte[] readKnown(InputStream stream) throws IOException {
    byte[] bytes = new byte[stream.available()];
    new DataInputStream(stream).readFully(bytes);
    return bytes;
  }

  /**
   * Whether these bytes are a message of this type that can be read and has few enough fields:
   * twice as many as a call may have, because it wraps calls.
   */
  public static boolean allows(ByteString bytes, Descriptor type) {
    try {
      return bytes.size() < LEAST_CHECKED_BYTES
          || count(bytes.newCodedInput(), type, 2 * MOST_FIELDS, MOST_DEPTH + 3) >= 0;
    } catch (IOException unreadable) {
      return false;
    }
  }

  /** The length of a message that {@link #check} has returned, in bytes. */
  public static int length(Object message) {
    try {
      return message instanceof InputStream stream ? stream.available() : 0;
    } catch (IOException e) {
      throw Status.INTERNAL.withCause(e).withDescription("unreadable").asRuntimeException();
    }
  }

  /** Subtracts the fields of a message from those allowed, and stops once too few are left. */
  private static int count(CodedInputStream in, Descriptor type, int allowed, int levels)
      throws IOException {
    if (levels < 0) {
      throw new IOException("messages are nested too deeply");
    }
    int left = allowed;
    while (left >= 0 && !in.isAtEnd()) {
      int tag = in.readTag();
      left--;
      if (WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_LENGTH_DELIMITED) {
        FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
        int length = in.readRawVarint32();
        if (field != null && field.getJavaType() == JavaType.MESSAGE) {
          int outer = in.pushLimit(length);
          left = count(in, field.getMessageType(), left, levels - 1);
          in.popLimit(outer);
        } else {
          // Packed numbers of one byte take eight.
          left -= field != null && field.isPackable() ? length / Long.BYTES : 0;
          in.skipRawBytes(length);
        }
      } else {
        in.skipField(tag);
      }
    }
    return left;
  }
}
