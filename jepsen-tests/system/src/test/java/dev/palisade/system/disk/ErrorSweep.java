package dev.palisade.system.disk;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Throwables;
import dev.palisade.harness.cluster.FailingCalls;
import dev.palisade.harness.cluster.FailingCalls.Caller;
import dev.palisade.harness.cluster.FailingCalls.Errno;
import dev.palisade.system.disk.FailingRun.Fault;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.rocksdb.Env;
import org.rocksdb.Priority;

/**
 * The process of {@link DiskErrorsIT}. It counts the calls of a {@link FailingRun}, and repeats the
 * run with each fault of each call. Runs mostly wait, so many go on at a time.
 */
final class ErrorSweep {
  private static final int AT_A_TIME = FailingCalls.FOLDERS;

  private final ScriptedLeader leader;
  private final Queue<Fault> faults = new ConcurrentLinkedQueue<>();
  private final Map<String, Integer> failedCalls = new ConcurrentSkipListMap<>();
  private final AtomicInteger right = new AtomicInteger();

  private ErrorSweep(ScriptedLeader leader) {
    this.leader = leader;
  }

  /**
   * @param arguments a folder for the leader, the most runs, and the seed that chooses them
   */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    ErrorSweep sweep = new ErrorSweep(new ScriptedLeader(Path.of(arguments[0])));
    // All databases of a process share these threads, and one that has failed sleeps on them.
    Env.getDefault()
        .setBackgroundThreads(AT_A_TIME, Priority.LOW)
        .setBackgroundThreads(AT_A_TIME, Priority.HIGH);
    boolean isRight = sweep.run(Integer.parseInt(arguments[1]), Long.parseLong(arguments[2]));
    Runtime.getRuntime().halt(isRight ? 0 : 1);
  }

  private boolean run(int mostRuns, long seed) throws IOException, InterruptedException {
    Fault none = new Fault(Caller.OTHERS, 0, Errno.EIO, false, false);
    Map<Caller, Integer> calls = new FailingRun(new FailingCalls(1), leader, none).run();
    sayHowAFullDiskReads();
    assertThat(calls).as("calls by thread").doesNotContainValue(0);
    List<Fault> all = new ArrayList<>();
    calls.forEach((caller, count) -> all.addAll(faultsOf(caller, count)));
    Collections.shuffle(all, new Random(seed));
    int runs = Math.min(mostRuns, all.size());
    faults.addAll(all.subList(0, runs));
    List<Thread> threads = new ArrayList<>();
    for (int folder = 1; folder <= AT_A_TIME; folder++) {
      FailingCalls disk = new FailingCalls(folder);
      threads.add(Thread.ofPlatform().start(() -> runOn(disk)));
    }
    for (Thread thread : threads) {
      thread.join();
    }
    System.out.printf(
        "%d of %d runs are right; calls: %s; failed: %s%n", right.get(), runs, calls, failedCalls);
    return right.get() == runs;
  }

  /** This shows in which language the process runs. */
  private static void sayHowAFullDiskReads() {
    try {
      Files.write(Path.of("/dev/full"), new byte[1]);
    } catch (IOException e) {
      System.out.println("a full disk reads: " + e.getMessage());
    }
  }

  private static List<Fault> faultsOf(Caller caller, int calls) {
    List<Fault> all = new ArrayList<>();
    for (int call = 1; call <= calls; call++) {
      for (Errno error : Errno.values()) {
        for (boolean isForGood : List.of(false, true)) {
          all.add(new Fault(caller, call, error, isForGood, false));
          all.add(new Fault(caller, call, error, isForGood, true));
        }
      }
    }
    return all;
  }

  private void runOn(FailingCalls disk) {
    for (Fault fault = faults.poll(); fault != null; fault = faults.poll()) {
      try {
        new FailingRun(disk, leader, fault).run();
        right.incrementAndGet();
      } catch (AssertionError | IOException | InterruptedException | RuntimeException e) {
        System.out.printf(
            "WRONG after %s, %s: %s%n", disk.failed(), fault, Throwables.getStackTraceAsString(e));
      }
      failedCalls.merge(
          disk.failed().replaceAll(" .*", "").replaceAll("^$", "none"), 1, Integer::sum);
    }
  }
}
