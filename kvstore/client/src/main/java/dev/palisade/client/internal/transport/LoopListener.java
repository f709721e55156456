package dev.palisade.client.internal.transport;

import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Passes the events of a call to the loop, and asks for more messages as the loop takes them. */
final class LoopListener<R> extends ClientCall.Listener<R> {
  private static final int WINDOW_MESSAGES = 64;

  private final ClientCall<?, R> call;
  private final Loop loop;
  private final Runnable ready;
  private final Consumer<R> received;
  private final BiConsumer<Status, @Nullable Metadata> closed;
  private int consumed;

  LoopListener(
      ClientCall<?, R> call,
      Loop loop,
      Runnable ready,
      Consumer<R> received,
      BiConsumer<Status, @Nullable Metadata> closed) {
    this.call = call;
    this.loop = loop;
    this.ready = ready;
    this.received = received;
    this.closed = closed;
  }

  void start() {
    call.start(this, new Metadata());
    call.request(WINDOW_MESSAGES);
  }

  @Override
  public void onReady() {
    loop.run(ready);
  }

  @Override
  public void onMessage(R message) {
    loop.run(
        () -> {
          received.accept(message);
          if (++consumed == WINDOW_MESSAGES / 2) {
            call.request(consumed);
            consumed = 0;
          }
        });
  }

  @Override
  public void onClose(Status status, @Nullable Metadata trailers) {
    loop.run(() -> closed.accept(status, trailers));
  }
}
