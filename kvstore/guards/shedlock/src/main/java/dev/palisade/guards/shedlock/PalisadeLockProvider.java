package dev.palisade.guards.shedlock;

import dev.palisade.client.AcquireOptions;
import dev.palisade.client.FenceToken;
import dev.palisade.client.FencedException;
import dev.palisade.client.LockHandle;
import dev.palisade.client.PalisadeClient;
import java.time.Duration;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedDeque;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;

/**
 * Lets ShedLock keep its locks in Palisade.
 *
 * <p>A job finds its fencing token in {@link #currentToken}, and gives it to every write. The lock
 * of a node that dies is free after 10 s, or {@code lockAtLeastFor} if that is longer, rather than
 * after {@code lockAtMostFor}. The wall clocks of the nodes do not matter. Safe for many threads.
 */
public final class PalisadeLockProvider implements LockProvider {
  private static final Duration LONGEST_TTL = Duration.ofSeconds(10);

  private final PalisadeClient client;
  private final String prefix;

  /** The tokens of a thread's jobs, the innermost first: a job may call another one. */
  private final ThreadLocal<Deque<FenceToken>> running =
      ThreadLocal.withInitial(ConcurrentLinkedDeque::new);

  /** Locks are named {@code shedlock/} and the name of the job. */
  public PalisadeLockProvider(PalisadeClient client) {
    this(client, "shedlock/");
  }

  /** With another prefix before the name of the job; the client stays open. */
  public PalisadeLockProvider(PalisadeClient client, String prefix) {
    this.client = client;
    this.prefix = prefix;
  }

  /** The fencing token of the job that runs on this thread. */
  public Optional<FenceToken> currentToken() {
    return Optional.ofNullable(running.get().peek());
  }

  @Override
  public Optional<SimpleLock> lock(LockConfiguration job) {
    Duration atMost = job.getLockAtMostFor();
    Duration atLeast = job.getLockAtLeastFor();
    Duration ttl = atMost.compareTo(LONGEST_TTL) < 0 ? atMost : LONGEST_TTL;
    AcquireOptions now =
        AcquireOptions.ttl(ttl.compareTo(atLeast) < 0 ? atLeast : ttl).wait(Duration.ZERO);
    long atLeastUntilNanos = System.nanoTime() + atLeast.toNanos();
    try {
      LockHandle handle = client.locks().acquire(prefix + job.getName(), now);
      Deque<FenceToken> ofThread = running.get();
      ofThread.push(handle.token());
      Runnable atEnd = () -> ofThread.remove(handle.token());
      return Optional.of(new HeldJob(client, handle, atMost, atLeastUntilNanos, atEnd));
    } catch (FencedException heldByAnother) {
      return Optional.empty();
    }
  }
}
