package dev.palisade.system.differential;

import com.google.protobuf.Message;
import dev.palisade.proto.etcd.WatchRequest;
import java.time.Duration;
import java.util.function.Consumer;

/** One node that speaks etcd's API, over one protocol. */
interface Endpoint extends AutoCloseable {
  /** How long an answer may take. */
  Duration PATIENCE = Duration.ofSeconds(30);

  /** Sends a request of one of the {@link Rpc}s. */
  Answer call(Message request);

  /** Opens a stream of watches, whose messages go to the receiver on another thread. */
  Sender watch(Consumer<Answer> receiver);

  /** Whether a stream of watches takes more than one request. */
  boolean isDuplex();

  @Override
  void close();

  /** The client's side of a stream of watches. */
  interface Sender {
    void send(WatchRequest request);

    void close();
  }
}
