package dev.palisade.kv.etcd.call;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.WireFormat;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.UncheckedIOException;

/**
 * A message that is never in memory as a whole: its pieces are produced as the client reads.
 *
 * <p>The pieces in a row are the serialized message, cut anywhere. Its fields come as protobuf
 * writes them, by rising number and each once unless it is repeated, because JSON is written from
 * them as they come. Only for the thread that serves clients.
 */
public interface LongMessage {
  /** The longest message that gRPC's clients take. */
  int MOST_BYTES = Integer.MAX_VALUE;

  /** Takes the outcome of one pull. It ignores one that comes after {@link #close}. */
  interface Receiver {
    /** The next bytes; there may be none yet. */
    void piece(ByteString bytes);

    /**
     * Ends the call, also between two pulls. After the first piece, a client may see only that the
     * message broke off.
     */
    void fail(StatusRuntimeException error);
  }

  /** The bytes of all pieces together. */
  int length();

  /**
   * Calls the receiver once, now or later. The next pull comes when this piece is written, and none
   * after the last byte.
   */
  void pull(Receiver receiver);

  /** Comes exactly once, when the message is sent or its call has ended, even during a pull. */
  void close();

  /** What precedes a nested message of this length in the field with this number. */
  static ByteString fieldHead(int number, int length) {
    byte[] head = new byte[CodedOutputStream.computeUInt32Size(number, length)];
    try {
      CodedOutputStream out = CodedOutputStream.newInstance(head);
      out.writeTag(number, WireFormat.WIRETYPE_LENGTH_DELIMITED);
      out.writeUInt32NoTag(length);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return ByteString.copyFrom(head);
  }
}
