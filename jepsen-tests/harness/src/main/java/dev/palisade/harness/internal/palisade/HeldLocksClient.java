package dev.palisade.harness.internal.palisade;

import dev.palisade.checker.history.OpType;
import dev.palisade.client.AcquireOptions;
import dev.palisade.client.ElectionListener;
import dev.palisade.client.FenceToken;
import dev.palisade.client.Leadership;
import dev.palisade.client.LockHandle;
import dev.palisade.client.LossReason;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.RefusedException;
import dev.palisade.harness.client.Client;
import dev.palisade.harness.client.Completion;
import dev.palisade.harness.client.Operation;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;

/**
 * Locks, semaphores and elections with leases. The first letter of a key says what it is: {@code
 * l}, {@code s} or {@code e}.
 */
final class HeldLocksClient implements Client {
  /** What {@code HeldLocksWorkload} expects. */
  private static final int PERMITS = 3;

  private static final Duration TTL = Duration.ofMillis(1_000);
  private static final Duration WAIT = Duration.ofMillis(300);

  /** A lock, a permit or a leadership. */
  private record Hold(FenceToken token, BooleanSupplier isSure, Runnable release) {}

  private final PalisadeClient client;
  private final AcquireOptions options;
  private final Map<String, Hold> held = new HashMap<>();

  HeldLocksClient(PalisadeClient client, int worker) {
    this(client, AcquireOptions.ttl(TTL).wait(WAIT).holder("worker-" + worker));
  }

  HeldLocksClient(PalisadeClient client, AcquireOptions options) {
    this.client = client;
    this.options = options;
  }

  @Override
  public Completion invoke(Operation operation) throws InterruptedException {
    String key = String.valueOf(operation.key());
    Hold hold = held.get(key);
    if (operation.f().equals("acquire")) {
      return hold == null ? acquire(key) : Completion.fail(null, "already held");
    }
    if (hold == null) {
      return Completion.fail(null, "not held");
    }
    boolean isSure = hold.isSure().getAsBoolean();
    if (operation.f().equals("release") || !isSure) {
      hold.release().run();
      held.remove(key);
    }
    return new Completion(OpType.OK, isSure, Map.of("token", hold.token().token()));
  }

  private Completion acquire(String key) throws InterruptedException {
    try {
      Hold hold =
          switch (key.charAt(0)) {
            case 'l' -> lock(key, options);
            case 's' -> lock(key, options.permits(1, PERMITS));
            case 'e' -> lead(key);
            default -> throw new IllegalArgumentException("unknown kind of lock: " + key);
          };
      held.put(key, hold);
      return new Completion(OpType.OK, hold.token().token(), Map.of("token", hold.token().token()));
    } catch (RefusedException refused) {
      return Completion.fail(null, String.valueOf(refused.getMessage()));
    } catch (TimeoutException notElected) {
      return Completion.fail(null, "another client leads");
    }
  }

  private Hold lock(String key, AcquireOptions how) {
    LockHandle handle = client.locks().acquire(key, how);
    return new Hold(handle.token(), handle::isHeld, handle::close);
  }

  private Hold lead(String key) throws InterruptedException, TimeoutException {
    CompletableFuture<FenceToken> elected = new CompletableFuture<>();
    Leadership leadership =
        client
            .elections()
            .join(
                key,
                options,
                new ElectionListener() {
                  @Override
                  public void onElected(FenceToken token) {
                    elected.complete(token);
                  }

                  @Override
                  public void onRevoked(LossReason reason) {}
                });
    try {
      FenceToken token = elected.get(WAIT.toMillis(), TimeUnit.MILLISECONDS);
      // The client may lose leadership and win the next election, which gives it a new token.
      BooleanSupplier isSure = () -> leadership.token().filter(token::equals).isPresent();
      return new Hold(token, isSure, leadership::close);
    } catch (ExecutionException impossible) {
      throw new IllegalStateException(impossible);
    } catch (TimeoutException notElected) {
      leadership.close();
      throw notElected;
    }
  }

  @Override
  public void close() {
    client.close();
  }
}
