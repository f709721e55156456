package dev.palisade.harness.internal.palisade;

import dev.palisade.client.AcquireOptions;
import dev.palisade.client.FenceToken;
import dev.palisade.client.LockHandle;
import dev.palisade.client.PalisadeClient;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/** Tokens from locks with leases, which the client renews as long as its process runs. */
final class LeasedLocks implements FencedRegisterClient.Grants {
  private static final Duration TTL = Duration.ofMillis(500);
  private static final Duration WAIT = Duration.ofMillis(1_500);

  private final PalisadeClient client;
  private final Map<String, LockHandle> handles = new HashMap<>();

  LeasedLocks(PalisadeClient client) {
    this.client = client;
  }

  @Override
  public FenceToken grant(String fence, String holder) {
    LockHandle before = handles.remove(fence);
    if (before != null) {
      before.close();
    }
    LockHandle handle =
        client.locks().acquire(fence, AcquireOptions.ttl(TTL).wait(WAIT).holder(holder));
    handles.put(fence, handle);
    return handle.token();
  }

  @Override
  public boolean isSure(String fence) {
    LockHandle handle = handles.get(fence);
    return handle != null && handle.isHeld();
  }
}
