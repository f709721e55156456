package dev.palisade.cli.compare;

import dev.palisade.cli.base.Logging;
import dev.palisade.cli.rig.RawMessages;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;

/** Answers each call with an empty message: {@code EchoServer PORT}. */
final class EchoServer {
  private static final byte[] EMPTY = {};

  /** The only method; its messages are bytes. */
  static final MethodDescriptor<byte[], byte[]> CALL =
      RawMessages.method("palisade.compare.Echo/Call");

  private EchoServer() {}

  /** Serves until the process is killed. */
  public static void main(String[] args) throws IOException, InterruptedException {
    Logging.silence();
    int port = Integer.parseInt(args[0]);
    NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), port))
        .directExecutor()
        .addService(
            ServerServiceDefinition.builder("palisade.compare.Echo")
                .addMethod(CALL, (call, headers) -> answer(call))
                .build())
        .build()
        .start()
        .awaitTermination();
  }

  private static ServerCall.Listener<byte[]> answer(ServerCall<byte[], byte[]> call) {
    call.request(1);
    return new ServerCall.Listener<>() {
      @Override
      public void onHalfClose() {
        call.sendHeaders(new Metadata());
        call.sendMessage(EMPTY);
        call.close(Status.OK, new Metadata());
      }
    };
  }
}
