package dev.palisade.kv.etcd.kv;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Message;
import io.grpc.KnownLength;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;

/**
 * A message that is collected in pieces, outside the heap. Serialized pieces in a row are the
 * serialized merge of them. Each piece is freed once it is read, so the copy into the buffers of
 * the connection takes no second room.
 */
final class SerializedAnswer extends InputStream implements KnownLength {
  private final ArrayDeque<ByteBuf> pieces = new ArrayDeque<>();
  private int unreadBytes;

  void add(Message piece) {
    int size = piece.getSerializedSize();
    if (size == 0) {
      return;
    }
    ByteBuf bytes = Unpooled.directBuffer(size, size);
    pieces.add(bytes);
    try {
      CodedOutputStream out = CodedOutputStream.newInstance(bytes.nioBuffer(0, size));
      piece.writeTo(out);
      out.flush();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    bytes.writerIndex(size);
    unreadBytes += size;
  }

  @Override
  public int available() {
    return unreadBytes;
  }

  @Override
  public int read() {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }

  @Override
  public int read(byte[] into, int offset, int most) {
    ByteBuf first = pieces.peek();
    if (first == null) {
      return -1;
    }
    int length = Math.min(most, first.readableBytes());
    first.readBytes(into, offset, length);
    unreadBytes -= length;
    if (!first.isReadable()) {
      pieces.remove().release();
    }
    return length;
  }

  @Override
  public void close() {
    pieces.forEach(ByteBuf::release);
    pieces.clear();
    unreadBytes = 0;
  }
}
