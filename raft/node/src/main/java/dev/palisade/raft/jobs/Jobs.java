package dev.palisade.raft.jobs;

import dev.palisade.raft.QueueUse;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts, measures and stops the background work of a node. Thread-safe.
 *
 * <pre>{@code
 * static final Job JOB = Job.periodic("chores", 500, REPORT);
 *
 * jobs.repeat(JOB, chores::look);
 * }</pre>
 *
 * <p>What started last stops first. Jobs that must stop at another moment form a {@link #group}.
 *
 * <p>A node starts a thread of its own elsewhere only if a caller waits for its result, and so gets
 * its failure. {@code ArchitectureTest} lists those places. Libraries have their own threads too.
 */
public final class Jobs implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger("palisade.node");

  /** The newest worker of each job, by name. All groups share it. */
  final Map<String, Worker> workers;

  private final Halt halt;
  private final Map<String, ExecutorService> sharedThreads = new ConcurrentHashMap<>();
  private final Deque<Runnable> stops = new ConcurrentLinkedDeque<>();
  private final List<Supplier<List<QueueUse>>> queues = new CopyOnWriteArrayList<>();

  /**
   * @param halt is called when the node can no longer be trusted; must not return in production
   */
  public Jobs(Halt halt) {
    this(halt, new ConcurrentSkipListMap<>());
  }

  private Jobs(Halt halt, Map<String, Worker> workers) {
    this.halt = halt;
    this.workers = workers;
  }

  /** For parts that run without a node, as in a restore. A job that would halt one only ends. */
  public static Jobs withoutNode() {
    return new Jobs((job, cause) -> LOG.error("{} failed; continuing without it", job, cause));
  }

  /** Jobs that appear in the same figures, but stop only when the caller closes their group. */
  public Jobs group() {
    return group(halt);
  }

  /** The same, for jobs that halt in another way. */
  public Jobs group(Halt other) {
    return new Jobs(other, workers);
  }

  /** Starts a job, which then waits for its work. */
  public Worker start(Job job) {
    ExecutorService threads =
        job.sharesThread()
            ? sharedThreads.computeIfAbsent(job.thread(), _ -> open(job))
            : open(job);
    return workers.compute(
        job.name(),
        (_, before) ->
            new Worker(job, threads, before == null ? new JobAccount() : before.account, halt));
  }

  private ExecutorService open(Job job) {
    ExecutorService threads = JobThreads.open(job);
    atStop(() -> JobThreads.end(job, threads));
    return threads;
  }

  /** Starts a periodic job that pauses after each turn. */
  public void repeat(Job job, Runnable turn) {
    start(job).repeat(Worker.once(turn));
  }

  /** Runs this at the stop, before everything that has started so far stops. */
  public void atStop(Runnable step) {
    stops.push(step);
  }

  /** Halts the node, because this part of it has found damage or a broken invariant. */
  public void halt(String part, Throwable cause) {
    halt.halt(part, cause);
  }

  /** Adds to {@link #queues}. */
  public void measure(Supplier<List<QueueUse>> some) {
    queues.add(some);
  }

  /** How full the queues of this group are. */
  public List<QueueUse> queues() {
    return queues.stream().flatMap(some -> some.get().stream()).toList();
  }

  /** The figures of the jobs of all groups. */
  public List<JobFigures> figures() {
    long now = System.nanoTime();
    return workers.values().stream()
        .map(each -> each.account.figures(each.job.name(), now))
        .toList();
  }

  /** Stops the jobs of this group. If a step fails, the others still run. */
  @Override
  public synchronized void close() {
    if (stops.poll() instanceof Runnable last) {
      try {
        last.run();
      } finally {
        close();
      }
    }
  }
}
