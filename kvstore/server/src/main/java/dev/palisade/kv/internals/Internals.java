package dev.palisade.kv.internals;

import io.grpc.InternalMetadata;
import io.grpc.Metadata;
import io.netty.channel.Channel;
import io.netty.channel.nio.AbstractNioChannel;
import io.netty.util.internal.PlatformDependent;

/** Single calls for which gRPC and Netty have no public form. */
public final class Internals {
  private Internals() {}

  /** The names and values of these headers, in turn. */
  public static byte[][] partsOf(Metadata headers) {
    return InternalMetadata.serialize(headers);
  }

  /** The direct memory that Netty uses; 0 if it does not count. */
  public static long directBytes() {
    return Math.max(0, PlatformDependent.usedDirectMemory());
  }

  /** Closes a connection past its handlers, which may wait for the client. Only for its thread. */
  public static void abort(Channel channel) {
    channel.unsafe().close(channel.voidPromise());
  }

  /** Writes what a connection has flushed before. Only for its thread. */
  public static void flushAgain(AbstractNioChannel channel) {
    channel.unsafe().forceFlush();
  }
}
