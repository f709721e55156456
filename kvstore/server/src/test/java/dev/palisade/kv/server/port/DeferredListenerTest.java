package dev.palisade.kv.server.port;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ServerCall;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class DeferredListenerTest {
  private final List<String> handled = new ArrayList<>();

  private final ServerCall.Listener<InputStream> handling =
      new ServerCall.Listener<>() {
        @Override
        public void onMessage(InputStream message) {
          try {
            handled.add(new String(message.readAllBytes(), StandardCharsets.UTF_8));
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        }
      };

  /** A call with a password waits for its check; its request may arrive as soon as that ends. */
  @Test
  void aRequestThatArrivesBeforeItsHandlerIsKeptAlthoughGrpcTakesItsBytesBack() {
    DeferredListener<InputStream> later = new DeferredListener<>();
    later.begins(
        () -> {
          deliver(later, "first");
          return handling;
        });
    deliver(later, "second");
    assertThat(handled).containsExactly("first", "second");
  }

  private static void deliver(DeferredListener<InputStream> to, String text) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    try (InputStream message = new BufferedInputStream(new ByteArrayInputStream(bytes))) {
      to.onMessage(message);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
