import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.palisade.client.AcquireOptions;
import dev.palisade.client.LeaseLostException;
import dev.palisade.client.LockHandle;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.TimedOutException;
import dev.palisade.compatibility.libraries.Node;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Waits for locks without a time limit. */
public class Waits {
  public static void anOutageEndsAWait() throws Exception {
    Duration brief = Duration.ofMillis(200);
    try (ServerSocket silent = Node.silentPort();
        PalisadeClient client =
            PalisadeClient.builder()
                .endpoints("127.0.0.1:" + silent.getLocalPort())
                .timeout(brief)
                .build()) {
      assertThatThrownBy(() -> client.locks().acquire("job", AcquireOptions.ttl(brief)))
          .isInstanceOf(TimedOutException.class);
    }
  }

  public static void aLostPlaceEndsAWait(Node node) throws Exception {
    AcquireOptions options = AcquireOptions.ttl(Node.PATIENCE);
    String lock = node.folder().getFileName().toString();
    try (PalisadeClient client = node.client();
        LockHandle held = client.locks().acquire(lock, options)) {
      CompletableFuture<LockHandle> waiter = client.locks().acquireAsync(lock, options);
      Node.eventually().until(() -> client.locks().queue(lock).waiting() == 1);
      client.leases().revoke(client.locks().queue(lock).places().get(1).lease());
      assertThatThrownBy(waiter::get).hasCauseInstanceOf(LeaseLostException.class);
    }
  }
}
