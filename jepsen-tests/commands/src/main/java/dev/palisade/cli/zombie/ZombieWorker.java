package dev.palisade.cli.zombie;

import dev.palisade.cli.zombie.GuardedReports.Place;
import dev.palisade.client.AcquireOptions;
import dev.palisade.client.FenceToken;
import dev.palisade.client.LockHandle;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.PalisadeException;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Workers that trust their locks: each takes one, and then writes without ever checking whether it
 * still holds it. They run in a separate process, so that it can be stopped.
 *
 * <p>It writes lines for the process that started it: its id, {@code held LOCK TOKEN}, {@code lost
 * LOCK TOKEN} when its listener is called, and when a write was refused, the result of one more
 * write to each place, {@code late LOCK PLACE TEXT}. Then the worker begins again.
 */
public final class ZombieWorker {
  static final String HELD = "held";
  static final String LOST = "lost";
  static final String LATE = "late";
  static final String WRITTEN = "written";

  private static final long PAUSE_MILLIS = 20;
  private static final long MOST_SECONDS_UNTIL_TOLD = 5;

  private final PrintStream out = new PrintStream(System.out, true, StandardCharsets.UTF_8);
  private final PalisadeClient client;
  private final GuardedReports reports;
  private final AcquireOptions options;

  private ZombieWorker(PalisadeClient client, GuardedReports reports, Duration ttl) {
    this.client = client;
    this.reports = reports;
    this.options = AcquireOptions.ttl(ttl).holder("worker-a");
  }

  /** The arguments of {@link #main}. */
  static List<String> arguments(
      Duration ttl, List<String> endpoints, ReportServices services, List<String> locks) {
    return List.of(
        Long.toString(ttl.toMillis()),
        String.join(",", endpoints),
        services.databaseUrl(),
        services.filesUri().toString(),
        String.join(",", locks));
  }

  /**
   * @param args see {@link #arguments}
   */
  public static void main(String[] args) throws InterruptedException {
    PalisadeClient client = PalisadeClient.builder().endpoints(args[1].split(",")).build();
    GuardedReports reports = new GuardedReports(client, args[2], URI.create(args[3]));
    ZombieWorker worker =
        new ZombieWorker(client, reports, Duration.ofMillis(Long.parseLong(args[0])));
    worker.out.println(ProcessHandle.current().pid());
    for (String lock : args[4].split(",")) {
      new Thread(() -> worker.work(lock), lock).start();
    }
  }

  private void work(String lock) {
    while (true) {
      try (LockHandle held = client.locks().acquire(lock, options)) {
        out.println(HELD + " " + lock + " " + held.token().token());
        CountDownLatch told = new CountDownLatch(1);
        held.onLost(
            _ -> {
              out.println(LOST + " " + lock + " " + held.token().token());
              told.countDown();
            });
        writeUntilRefused(held.token());
        // A lock that is closed tells its listener nothing.
        boolean unused = told.await(MOST_SECONDS_UNTIL_TOLD, TimeUnit.SECONDS);
        for (Place place : Place.values()) {
          String result = reports.write(place, held.token(), "too late").orElse(WRITTEN);
          out.println(LATE + " " + lock + " " + place + " " + result);
        }
      } catch (PalisadeException | IOException failure) {
        System.err.println(lock + ": " + failure.getMessage());
      } catch (InterruptedException end) {
        return;
      }
    }
  }

  private void writeUntilRefused(FenceToken token) throws IOException, InterruptedException {
    while (true) {
      for (Place place : Place.values()) {
        Optional<String> refusal = reports.write(place, token, "written by worker-a");
        if (refusal.isPresent()) {
          return;
        }
      }
      Thread.sleep(PAUSE_MILLIS);
    }
  }
}
