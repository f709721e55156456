package dev.palisade.system.memory;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.ByteBuffer;

/** The bytes of one gRPC answer as they arrive. gRPC's own client would collect them first. */
final class StreamedAnswer extends InputStream {
  private static final int DATA = 0;
  private static final int HEADERS = 1;
  private static final int RESET = 3;
  private static final int SETTINGS = 4;
  private static final int WINDOW_UPDATE = 8;
  private static final int END_STREAM = 1;
  private static final int END_HEADERS = 4;
  private static final short INITIAL_WINDOW = 4;

  private final Socket socket;
  private final DataInputStream in;
  private int leftInFrame;
  private boolean hasEnded;

  /** Calls a port of this machine, with windows that take the whole answer. */
  <Q extends Message> StreamedAnswer(int port, MethodDescriptor<Q, ?> method, Q request)
      throws IOException {
    socket = new Socket("127.0.0.1", port);
    socket.setSoTimeout(300_000);
    in = new DataInputStream(new BufferedInputStream(socket.getInputStream(), 1 << 18));
    socket.getOutputStream().write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(US_ASCII));
    send(
        SETTINGS,
        0,
        0,
        ByteBuffer.allocate(6).putShort(INITIAL_WINDOW).putInt(Integer.MAX_VALUE).array());
    send(WINDOW_UPDATE, 0, 0, ByteBuffer.allocate(4).putInt(Integer.MAX_VALUE - 65_535).array());
    String headers =
        header(":method", "POST")
            + header(":scheme", "http")
            + header(":path", "/" + method.getFullMethodName())
            + header("content-type", "application/grpc")
            + header("te", "trailers");
    send(HEADERS, END_HEADERS, 1, headers.getBytes(US_ASCII));
    byte[] body = request.toByteArray();
    send(
        DATA,
        END_STREAM,
        1,
        ByteBuffer.allocate(5 + body.length).put((byte) 0).putInt(body.length).put(body).array());
  }

  /** Reads the prefix of the message. */
  int readLength() throws IOException {
    skipNBytes(1);
    return new DataInputStream(this).readInt();
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }

  @Override
  public int read(byte[] into, int offset, int most) throws IOException {
    while (leftInFrame == 0 && !hasEnded) {
      nextFrame();
    }
    if (hasEnded) {
      return -1;
    }
    int count = Math.min(most, leftInFrame);
    in.readFully(into, offset, count);
    leftInFrame -= count;
    return count;
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }

  private void nextFrame() throws IOException {
    int length = in.readUnsignedShort() << 8 | in.readUnsignedByte();
    int type = in.readUnsignedByte();
    int flags = in.readUnsignedByte();
    in.skipNBytes(4 + (type == DATA ? 0L : length));
    leftInFrame = type == DATA ? length : 0;
    hasEnded = type == RESET || (type == HEADERS && (flags & END_STREAM) != 0);
  }

  private void send(int type, int flags, int stream, byte[] payload) throws IOException {
    socket
        .getOutputStream()
        .write(
            ByteBuffer.allocate(9 + payload.length)
                .putInt(payload.length << 8 | type)
                .put((byte) flags)
                .putInt(stream)
                .put(payload)
                .array());
  }

  /** In HPACK, spelled out. */
  private static String header(String name, String value) {
    return "\0" + (char) name.length() + name + (char) value.length() + value;
  }
}
