package dev.palisade.kv.internals;

import com.google.protobuf.ByteString;
import dev.palisade.kv.etcd.call.PieceSink;
import dev.palisade.kv.etcd.gateway.Http2Output;
import io.netty.buffer.ByteBuf;

/**
 * Frames the long messages of a gRPC call, because gRPC's own framer takes a whole message at once.
 * Headers, trailers, short messages, deadlines and cancellation stay with gRPC.
 *
 * <p>gRPC does not promise two things that this needs, so {@code LongMessagesTest} must pass with
 * each new version of it: with a direct executor, a call starts before the next stream is read; and
 * what a call sends reaches Netty in a task that is queued at once.
 */
public final class GrpcPieceSink implements PieceSink {

  private static final int PREFIX_BYTES = 5;

  /** Any message may be so, whichever encoding the headers name. */
  private static final int UNCOMPRESSED = 0;

  private final Http2Output output;
  private final int stream;
  private int length;
  private boolean needsPrefix;

  /** Create it while the call starts. */
  public GrpcPieceSink(Http2Output output) {
    this.output = output;
    stream = output.newestStream();
  }

  @Override
  public void begin(int length) {
    this.length = length;
    needsPrefix = true;
  }

  @Override
  public void write(ByteString bytes, Runnable written) {
    ByteBuf data = output.buffer((needsPrefix ? PREFIX_BYTES : 0) + bytes.size());
    if (needsPrefix) {
      needsPrefix = false;
      data.writeByte(UNCOMPRESSED).writeInt(length);
    }
    bytes.asReadOnlyByteBufferList().forEach(data::writeBytes);
    output
        .write(stream, data)
        .addListener(
            write -> {
              if (write.isSuccess()) {
                written.run();
              }
            });
  }

  @Override
  public void reset() {
    output.reset(stream);
  }
}
