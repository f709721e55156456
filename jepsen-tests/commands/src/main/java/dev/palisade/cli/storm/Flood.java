package dev.palisade.cli.storm;

import com.google.protobuf.Empty;
import dev.palisade.proto.kv.KvGrpc;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.OperationBatch;
import dev.palisade.proto.kv.PutRequest;
import dev.palisade.proto.kv.ResultBatch;
import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.protobuf.ProtoUtils;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Streams that send the same batch of puts to one node of Palisade again and again, whatever it
 * answers. A client with any logic could not make as many calls on the processors that it shares
 * with the nodes. Used by one thread.
 */
final class Flood implements AutoCloseable {
  static final int PUTS_OF_BATCH = 200;
  private static final int CONNECTIONS = 8;

  private final List<ManagedChannel> channels = new ArrayList<>();
  private final List<ClientCall<OperationBatch, Empty>> streams = new ArrayList<>();
  private final OperationBatch batch;

  Flood(String endpoint, IntFunction<PutRequest> puts) {
    OperationBatch.Builder operations = OperationBatch.newBuilder();
    for (int i = 1; i <= PUTS_OF_BATCH; i++) {
      operations.addOperations(
          Operation.newBuilder()
              .setId(i)
              .setTimeoutMillis((int) TimeUnit.NANOSECONDS.toMillis(Goodput.PATIENCE_NANOS))
              .setPut(puts.apply(i)));
    }
    batch = operations.build();
    MethodDescriptor<OperationBatch, ResultBatch> execute = KvGrpc.getExecuteMethod();
    MethodDescriptor<OperationBatch, Empty> unparsed =
        execute.toBuilder(
                execute.getRequestMarshaller(), ProtoUtils.marshaller(Empty.getDefaultInstance()))
            .build();
    for (int i = 0; i < CONNECTIONS; i++) {
      ManagedChannel channel =
          NettyChannelBuilder.forTarget(endpoint, InsecureChannelCredentials.create())
              .localSocketPicker(new OwnAddress())
              .directExecutor()
              .build();
      channels.add(channel);
      ClientCall<OperationBatch, Empty> stream = channel.newCall(unparsed, CallOptions.DEFAULT);
      stream.start(new ClientCall.Listener<>() {}, new Metadata());
      stream.request(Integer.MAX_VALUE);
      streams.add(stream);
    }
  }

  /** Nodes tell the flood from the other users by its address, where the machine has a second. */
  private static final class OwnAddress extends NettyChannelBuilder.LocalSocketPicker {
    @Override
    public @Nullable SocketAddress createSocketAddress(SocketAddress remote, Attributes ignored) {
      InetSocketAddress own = new InetSocketAddress("127.0.0.2", 0);
      try (Socket trial = new Socket()) {
        trial.bind(own);
        return own;
      } catch (IOException absent) {
        return null;
      }
    }
  }

  /** Sends a batch on the stream whose turn it is; false if the node does not read from it now. */
  boolean send(int number) {
    ClientCall<OperationBatch, Empty> stream = streams.get(number % CONNECTIONS);
    boolean isReady = stream.isReady();
    if (isReady) {
      stream.sendMessage(batch);
    }
    return isReady;
  }

  @Override
  public void close() {
    channels.forEach(ManagedChannel::shutdownNow);
  }
}
