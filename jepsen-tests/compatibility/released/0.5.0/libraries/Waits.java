import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.client.AcquireOptions;
import dev.palisade.client.LockHandle;
import dev.palisade.client.PalisadeClient;
import dev.palisade.compatibility.libraries.Node;
import java.util.concurrent.CompletableFuture;

/** Waits for locks without a time limit. */
public class Waits {
  public static void aWaiterThatLosesItsPlaceQueuesAgain(Node node) throws Exception {
    AcquireOptions options = AcquireOptions.ttl(Node.PATIENCE);
    String lock = node.folder().getFileName().toString();
    try (PalisadeClient client = node.client();
        LockHandle held = client.locks().acquire(lock, options)) {
      CompletableFuture<LockHandle> waiter = client.locks().acquireAsync(lock, options);
      Node.eventually().until(() -> client.locks().queue(lock).waiting() == 1);
      client.leases().revoke(client.locks().queue(lock).places().get(1).lease());
      held.close();
      assertThat(waiter.get().token().token()).isGreaterThan(held.token().token());
    }
  }
}
