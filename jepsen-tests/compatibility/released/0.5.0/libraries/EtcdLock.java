import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.palisade.client.AcquireOptions;
import dev.palisade.client.FenceToken;
import dev.palisade.client.FencedException;
import dev.palisade.client.LockHandle;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.WriteOptions;
import dev.palisade.compatibility.libraries.Node;
import java.time.Duration;

/** Takes the lock of etcd's clients, and passes its token on in parts. */
public class EtcdLock {
  public static void itsTokenProvesItsKeyWhileItIsHeld(Node node) {
    try (PalisadeClient client = node.client()) {
      client.fences().protectByLockRevision("etcd-lock/data/", "etcd-lock/queue");
      AcquireOptions options = AcquireOptions.ttl(Duration.ofMinutes(5)).etcd();
      LockHandle held = client.locks().acquire("etcd-lock/queue", options);
      FenceToken token = FenceToken.ofEtcdLock(held.name(), held.lease(), held.token().token());
      assertThat(token.isOfEtcdLock()).isTrue();
      client.put("etcd-lock/data/a", "held", WriteOptions.fencedBy(token));

      held.close();

      assertThatExceptionOfType(FencedException.class)
          .isThrownBy(() -> client.put("etcd-lock/data/a", "late", WriteOptions.fencedBy(held)));
      client.fences().unprotect("etcd-lock/data/");
    }
  }
}
