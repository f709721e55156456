package dev.palisade.harness.run;

import dev.palisade.harness.client.ClientFactory;
import dev.palisade.harness.client.NodeClient;
import dev.palisade.harness.client.Target;
import dev.palisade.harness.cluster.Cluster;
import dev.palisade.harness.cluster.ClusterException;
import dev.palisade.harness.cluster.ClusterShape;
import dev.palisade.harness.cluster.Life;
import dev.palisade.harness.cluster.NodePlan;
import dev.palisade.harness.cluster.NodeWatch;
import dev.palisade.harness.cluster.UsageWatch;
import dev.palisade.harness.fault.Conditions;
import dev.palisade.harness.fault.FaultPlan;
import dev.palisade.harness.fault.Nemesis;
import dev.palisade.harness.generator.Generator;
import dev.palisade.harness.generator.Generators;
import dev.palisade.harness.internal.report.ChaosReport;
import dev.palisade.harness.interpret.Counts;
import dev.palisade.harness.interpret.Interpreter;
import dev.palisade.harness.interpret.Recorder;
import dev.palisade.harness.json.JsonFields;
import dev.palisade.harness.workload.Workload;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One run: a cluster of real processes, clients and faults that work on it, and a verdict. At the
 * end, even if this process gets a signal to terminate, all faults are healed, no process and no
 * network is left, and the results so far are in the run's directory.
 *
 * <pre>{@code
 * try (ChaosRun run = ChaosRun.prepare(target, workloads, options)) {
 *   JsonFields results = run.run();
 * }
 * }</pre>
 *
 * <p>Call {@link #run} only once; any thread may call {@link #progress}.
 */
public final class ChaosRun implements AutoCloseable {
  private static final Duration START = Duration.ofMinutes(3);
  private static final Duration SETTLE = Duration.ofSeconds(60);

  /** For the last operations of a workload that runs alone. */
  private static final Duration OWN_END = Duration.ofMinutes(10);

  private static final Duration BUDGET_WHEN_INTERRUPTED = Duration.ofSeconds(5);
  private static final long POLL_MILLIS = 100;
  private static final long GIVE_UP_SECONDS = 120;

  private final Target target;
  private final WorkerAssignment assignment;
  private final ChaosOptions options;
  private final FaultPlan plan;
  private final RunDirectory directory;
  private final Thread atExit = new Thread(this::interrupt, "interrupt-run");
  private final CountDownLatch over = new CountDownLatch(1);
  private final long startNanos = System.nanoTime();
  private final List<String> notes = new ArrayList<>();
  private boolean readAgain;
  private boolean checksGrowth;
  private volatile boolean interrupted;
  private volatile String phase = "starting";
  private volatile @Nullable Interpreter interpreter;
  private volatile @Nullable NodeWatch watch;
  private volatile @Nullable Nemesis nemesis;

  private ChaosRun(
      Target target,
      WorkerAssignment assignment,
      ChaosOptions options,
      FaultPlan plan,
      RunDirectory directory) {
    this.target = target;
    this.assignment = assignment;
    this.options = options;
    this.plan = plan;
    this.directory = directory;
  }

  /**
   * Creates the directory of a run, without starting anything.
   *
   * @param workloads at least one; several workloads divide the workers among them
   * @throws IllegalArgumentException if the options do not fit together; says what to change
   */
  public static ChaosRun prepare(Target target, List<Workload> workloads, ChaosOptions options)
      throws IOException {
    Prerequisites.requireMachine(target, workloads, options);
    WorkerAssignment assignment = new WorkerAssignment(workloads, options.workers());
    assignment.requireClientsOf(target);
    return prepare(target, assignment, options, Prerequisites.faults(target, workloads, options));
  }

  static ChaosRun prepare(
      Target target, WorkerAssignment assignment, ChaosOptions options, FaultPlan plan)
      throws IOException {
    List<Workload> workloads = assignment.workloads();
    String name = workloads.stream().map(Workload::name).collect(Collectors.joining("+"));
    Instant now = Instant.now();
    RunDirectory directory = RunDirectory.create(options.store(), name, now);
    new RunFile(
            target.system().name(),
            workloads.stream().map(Workload::name).toList(),
            Arrays.asList(options.nemesis().split(",", -1)),
            options.net().word(),
            options.nodes(),
            options.workers(),
            options.seed(),
            Math.max(1, options.duration().toSeconds()),
            options.command(),
            now.toString(),
            options.version(),
            plan.notRun())
        .write(directory.run(), target.system().splitBrainRules());
    ChaosRun run = new ChaosRun(target, assignment, options, plan, directory);
    Runtime.getRuntime().addShutdownHook(run.atExit);
    return run;
  }

  /** The run's directory. */
  public RunDirectory directory() {
    return directory;
  }

  /** Requested faults that are not available here. */
  public List<FaultPlan.NotRun> notRun() {
    return plan.notRun();
  }

  /** Also checks that memory, threads and open files do not grow. Call it before {@link #run}. */
  public void enableGrowthCheck() {
    checksGrowth = true;
  }

  /** Whether this process got a signal to terminate. */
  public boolean isInterrupted() {
    return interrupted;
  }

  /**
   * Runs the workloads, heals, checks the history and draws the report.
   *
   * @return the content of {@code results.json}
   * @throws ClusterException or {@link dev.palisade.harness.net.NetException} if the cluster cannot
   *     be started; only the directory is left then
   */
  public JsonFields run() throws IOException, InterruptedException {
    atWork();
    phase = "judging";
    RunOutcome outcome = new RunOutcome(interrupted, interrupted || readAgain, notes);
    JsonFields results = Results.write(directory, assignment.workloads(), this::budget, outcome);
    ChaosReport.write(directory.path());
    if (!options.keep() && !results.text("verdict", "").equals("violation")) {
      directory.deleteData();
    }
    phase = "done";
    return results;
  }

  /** After a signal to terminate, little time is left for the checks. */
  private Duration budget() {
    return interrupted ? BUDGET_WHEN_INTERRUPTED : options.checkBudget();
  }

  private void atWork() throws IOException, InterruptedException {
    // Not the run's seed: a concurrent run with the same seed would choose the same ports.
    long ports = ThreadLocalRandom.current().nextLong();
    ClusterShape shape =
        new ClusterShape(
            options.nodes(),
            options.net(),
            directory.path(),
            plan.preloads(),
            ports,
            Math.max(Prerequisites.diskMib(assignment.workloads()), Conditions.diskMib(plan)));
    if (interrupted) {
      return;
    }
    try (Cluster cluster = Cluster.start(target.system(), shape)) {
      try {
        atWork(cluster);
      } finally {
        cluster.close();
        awaitGone(cluster);
      }
    } catch (RuntimeException e) {
      // A process that is terminating cannot start anything, and its nodes are being stopped.
      if (!interrupted && !isProcessEnding()) {
        throw e;
      }
      interrupted = true;
    } finally {
      target.close();
    }
  }

  private void atWork(Cluster cluster) throws IOException, InterruptedException {
    try (NodeWatch watching = NodeWatch.start(cluster, startNanos, directory.nodes());
        Recorder recorder = new Recorder(directory.history())) {
      watch = watching;
      awaitStart(cluster);
      ClientFactory clients = assignment.clients(target, cluster);
      try (Interpreter working =
          new Interpreter(clients, options.workers(), startNanos, recorder)) {
        interpreter = working;
        if (!interrupted) {
          phase = "setting up";
          setUp(clients);
        }
        if (!interrupted) {
          load(cluster, working, watching);
        }
        if (!interrupted) {
          readAgain(cluster, working);
        }
        if (!interrupted) {
          // Before the workloads are torn down, so that the state still has their keys.
          List<NodePlan> all = cluster.nodes().stream().map(cluster::plan).toList();
          BackupCheck.record(directory.backup(), () -> cluster.system().verifyBackup(all));
        }
        if (!interrupted) {
          notes.addAll(assignment.tearDown(clients));
        }
      }
    }
  }

  /**
   * Shutdown hooks run in any order, so the nodes may be stopped before {@link #interrupt} is
   * called.
   */
  private static boolean isProcessEnding() {
    Thread probe = new Thread(() -> {});
    try {
      Runtime.getRuntime().addShutdownHook(probe);
      Runtime.getRuntime().removeShutdownHook(probe);
      return false;
    } catch (IllegalStateException outcome) {
      return true;
    }
  }

  private void awaitStart(Cluster cluster) throws InterruptedException {
    long deadline = System.nanoTime() + START.toNanos();
    while (!interrupted && !cluster.awaitReady(Duration.ofMillis(POLL_MILLIS))) {
      List<String> ended = cluster.unexpectedExits();
      if (!ended.isEmpty() || System.nanoTime() - deadline > 0) {
        String why =
            ended.isEmpty() ? "not ready within " + START.toSeconds() + " s" : ended.getFirst();
        throw new ClusterException(
            "the cluster did not start: %s; see %s".formatted(why, cluster.log(1)));
      }
    }
  }

  private void setUp(ClientFactory clients) throws InterruptedException {
    long deadline = System.nanoTime() + START.toNanos();
    while (!interrupted) {
      try {
        assignment.setUp(clients);
        return;
      } catch (InterruptedException e) {
        throw e;
      } catch (Exception e) {
        if (System.nanoTime() - deadline > 0) {
          throw new ClusterException("the workload could not be set up: " + e.getMessage(), e);
        }
        Thread.sleep(POLL_MILLIS);
      }
    }
  }

  private void load(Cluster cluster, Interpreter working, NodeWatch watching)
      throws IOException, InterruptedException {
    Nemesis.Timing timing =
        new Nemesis.Timing(startNanos, options.calm(), options.duration(), options.seed());
    long end = System.nanoTime() + options.duration().toNanos();
    Nemesis.Demands demands =
        new Nemesis.Demands(
            List.of(options.nemesis().split(",", -1)),
            new WorkingClients(target, cluster, working, watching, assignment.coverage()));
    try (LoadGovernor governor = new LoadGovernor(options.perSecond());
        UsageWatch _ =
            checksGrowth ? UsageWatch.start(cluster, startNanos, directory.usage()) : null;
        Nemesis doing = Nemesis.start(cluster, plan, timing, directory.faults(), demands)) {
      nemesis = doing;
      phase = "running";
      if (plan.conditions().isEmpty()) { // A store that struggles must not get fewer calls.
        governor.yieldWhile(() -> doing.isRecovering() && LoadGovernor.isMachineStarved());
        governor.start(() -> answering(watching) >= cluster.majority());
      }
      Generator load = Generators.rate(governor::perSecond, assignment.load(options.seed()));
      // Clients keep working until everything is healed, so that operations follow each healing.
      CompletableFuture<Long> healed = new CompletableFuture<>();
      Thread.ofVirtual().name("await-healing").start(() -> awaitHealing(doing, governor, healed));
      boolean isTimed = isTimed();
      working.run(
          load,
          () -> interrupted || (isTimed && healed.isDone() && hasWorkedEnough(end, healed.join())));
      governor.note().ifPresent(notes::add);
      noteUntestedFences(cluster);
      phase = "healing";
      if (!interrupted) {
        doing.awaitEnd();
      }
    }
  }

  private static long answering(NodeWatch watching) {
    return watching.latest().values().stream().filter(look -> look.view().reachable()).count();
  }

  /** Not for a target without failovers, whose clients need not record why a write failed. */
  private void noteUntestedFences(Cluster cluster) {
    try (NodeClient any = target.nodeClient(cluster, 1).orElse(null)) {
      if (any != null && !interrupted) {
        assignment.coverage().forEach(each -> each.untestedFence().ifPresent(notes::add));
      }
    }
  }

  /** On a slow machine, clients go on for a while if their checks have nothing to judge yet. */
  private boolean hasWorkedEnough(long endNanos, long healedNanos) {
    long now = System.nanoTime();
    long overtime = Math.min(now - endNanos, now - healedNanos);
    return overtime >= SETTLE.toNanos()
        || (overtime >= 0 && assignment.coverage().stream().allMatch(Coverage::suffices));
  }

  private boolean isTimed() {
    return assignment.workloads().stream().noneMatch(Workload::runsAlone);
  }

  private void readAgain(Cluster cluster, Interpreter working) throws InterruptedException {
    if (plan.faults().isEmpty()) { // Otherwise the nemesis records them.
      cluster.unexpectedExits().forEach(exit -> notes.add(RunOutcome.ENDED + exit));
    }
    long deadline = System.nanoTime() + SETTLE.toNanos();
    while (!interrupted
        && !cluster.awaitReady(Duration.ofMillis(POLL_MILLIS))
        && System.nanoTime() - deadline < 0) {
      cluster.revive();
    }
    phase = "reading";
    long patience = System.nanoTime() + (isTimed() ? SETTLE : OWN_END).toNanos();
    readAgain =
        working.run(assignment.last(), () -> interrupted || System.nanoTime() - patience >= 0);
  }

  private static void awaitHealing(
      Nemesis doing, LoadGovernor governor, CompletableFuture<Long> healed) {
    try (governor) {
      doing.awaitEnd();
      healed.complete(System.nanoTime());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** This process may already be terminating and stopping the cluster. */
  private static void awaitGone(Cluster cluster) throws InterruptedException {
    long deadline = System.nanoTime() + SETTLE.toNanos();
    while (cluster.nodes().stream().anyMatch(node -> cluster.life(node) != Life.DOWN)
        && System.nanoTime() - deadline < 0) {
      Thread.sleep(POLL_MILLIS);
    }
  }

  /** The progress of the run. */
  public Progress progress() {
    Interpreter working = interpreter;
    Nemesis doing = nemesis;
    NodeWatch watching = watch;
    Counts counts = working == null ? new Counts(0, 0, 0) : working.counts();
    int leader = 0;
    long term = 0;
    if (watching != null) {
      for (var look : watching.latest().entrySet()) {
        long seen = look.getValue().view().term();
        if (look.getValue().view().leads() && seen >= term) {
          leader = look.getKey();
        }
        term = Math.max(term, seen);
      }
    }
    return new Progress(
        phase,
        Duration.ofNanos(System.nanoTime() - startNanos),
        counts.ok(),
        counts.fail(),
        counts.info(),
        doing == null ? 0 : doing.counts().values().stream().mapToLong(Integer::longValue).sum(),
        doing == null ? List.of() : doing.activeNow(),
        leader,
        term);
  }

  /** This process got a signal to terminate. Ends the run in an orderly way first. */
  private void interrupt() {
    interrupted = true;
    Interpreter working = interpreter;
    if (working != null) {
      working.stop();
    }
    try {
      boolean ended = over.await(GIVE_UP_SECONDS, TimeUnit.SECONDS);
      if (!ended) {
        System.err.println("the run did not end in time; its directory is " + directory.path());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Lets this process terminate. Idempotent. */
  @Override
  public void close() {
    over.countDown();
    try {
      Runtime.getRuntime().removeShutdownHook(atExit);
    } catch (IllegalStateException outcome) {
      // The hook was only waiting for this.
    }
  }

  /**
   * Repeats the checks and the report of a run from its files.
   *
   * @param workloads the workloads of that run
   * @param budget time limit for each search
   * @return the new content of {@code results.json}
   */
  public static JsonFields judgeAgain(Path path, List<Workload> workloads, Duration budget)
      throws IOException {
    RunDirectory directory = RunDirectory.of(path);
    RunOutcome outcome = RunOutcome.of(RunFile.fields(directory.results()));
    JsonFields results = Results.write(directory, workloads, () -> budget, outcome);
    ChaosReport.write(directory.path());
    return results;
  }
}
