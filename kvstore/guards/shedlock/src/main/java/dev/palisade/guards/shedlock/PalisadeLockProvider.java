package dev.palisade.guards.shedlock;

import dev.palisade.client.FenceToken;
import dev.palisade.client.PalisadeClient;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedDeque;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;

/**
 * Lets ShedLock keep its locks in Palisade.
 *
 * <p>A job finds its fencing token in {@link #currentToken}, and gives it to every write.
 *
 * <p>{@code lockAtLeastFor} and {@code lockAtMostFor} count from the start of the job, also if its
 * node shuts down, dies or cannot reach the store: a job that never unlocks keeps its lock until
 * {@code lockAtMostFor}. The wall clocks of the nodes do not matter. Safe for many threads.
 */
public final class PalisadeLockProvider implements ExtensibleLockProvider {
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
    return JobLock.tryAcquire(client, prefix + job.getName(), job).map(this::start);
  }

  private SimpleLock start(JobLock lock) {
    Deque<FenceToken> ofThread = running.get();
    ofThread.push(lock.token());
    return new HeldJob(lock, () -> ofThread.remove(lock.token()));
  }
}
