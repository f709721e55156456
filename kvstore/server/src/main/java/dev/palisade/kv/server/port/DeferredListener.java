package dev.palisade.kv.server.port;

import io.grpc.ServerCall;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Receives the events of a call whose handling begins later, and keeps the few that can come until
 * then. Used by the thread that serves clients only.
 */
final class DeferredListener<Q> extends ServerCall.Listener<Q> {
  private final ArrayDeque<Consumer<ServerCall.Listener<Q>>> waiting = new ArrayDeque<>();
  private ServerCall.@Nullable Listener<Q> handling;
  private boolean isOver;

  /** The handling begins, unless the client has left. */
  void begins(Supplier<ServerCall.Listener<Q>> how) {
    if (!isOver) {
      // It requests messages, which can arrive before this returns.
      ServerCall.Listener<Q> begun = how.get();
      while (!waiting.isEmpty()) {
        waiting.remove().accept(begun);
      }
      handling = begun;
    }
  }

  private void pass(Consumer<ServerCall.Listener<Q>> event) {
    if (handling == null) {
      waiting.add(event);
    } else {
      event.accept(handling);
    }
  }

  @Override
  public void onMessage(Q message) {
    Q kept = handling == null ? copyOf(message) : message;
    pass(to -> to.onMessage(kept));
  }

  /** gRPC takes the bytes of a message back when {@link #onMessage} returns. */
  @SuppressWarnings("unchecked") // Handlers take any stream of bytes.
  private static <Q> Q copyOf(Q message) {
    if (!(message instanceof InputStream bytes)) {
      return message;
    }
    try {
      return (Q) new ByteArrayInputStream(bytes.readAllBytes());
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read a request", e);
    }
  }

  @Override
  public void onHalfClose() {
    pass(ServerCall.Listener::onHalfClose);
  }

  @Override
  public void onReady() {
    pass(ServerCall.Listener::onReady);
  }

  @Override
  public void onCancel() {
    isOver = true;
    pass(ServerCall.Listener::onCancel);
  }

  @Override
  public void onComplete() {
    isOver = true;
    pass(ServerCall.Listener::onComplete);
  }
}
