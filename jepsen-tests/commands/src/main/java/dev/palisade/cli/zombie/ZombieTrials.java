package dev.palisade.cli.zombie;

import dev.palisade.cli.local.ServerProgram;
import dev.palisade.cli.zombie.GuardedReports.Place;
import dev.palisade.client.AcquireOptions;
import dev.palisade.client.LockHandle;
import dev.palisade.client.PalisadeClient;
import dev.palisade.internal.processes.ProcessIdentity;
import dev.palisade.internal.processes.Signal;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * One process, {@code worker-a}, that is stopped again and again while it holds locks, and this
 * one, {@code worker-b}, which takes them over.
 */
final class ZombieTrials implements AutoCloseable {
  /** The process that is stopped holds this many locks; each of them is one trial. */
  static final int MOST_AT_ONCE = 10;

  static final Duration TTL = Duration.ofMillis(500);
  private static final int START_SECONDS = 60;

  /** A worker that was stopped while it had no lock waits for one and prints nothing. */
  private static final int LATE_SECONDS = 10;

  private static final String TEXT = "written by worker-b";

  private static final AcquireOptions NEXT =
      AcquireOptions.ttl(Duration.ofSeconds(10)).wait(Duration.ofSeconds(30)).holder("worker-b");

  private final List<String> locks = new ArrayList<>();
  private final ReportServices services;
  private final PalisadeClient client;
  private final GuardedReports reports;
  private final Process worker;
  private final ProcessIdentity identity;
  private final BlockingQueue<String> said = new LinkedBlockingQueue<>();

  /** The newest token of worker-b for each lock. */
  private final Map<String, Long> taken = new TreeMap<>();

  /** When worker-a said that it had lost its newest grant of each lock, in monotonic time. */
  private final Map<String, Long> toldNanos = new ConcurrentHashMap<>();

  private long longestUntilToldNanos;

  /**
   * Starts the worker.
   *
   * @param locks how many it holds at once
   */
  ZombieTrials(List<String> endpoints, ReportServices services, List<String> locks)
      throws IOException, InterruptedException {
    this.services = services;
    this.locks.addAll(locks);
    client = PalisadeClient.builder().endpoints(endpoints).build();
    reports = new GuardedReports(client, services.databaseUrl(), services.filesUri());
    List<String> command = new ArrayList<>(ServerProgram.loading(ZombieWorker.class));
    command.addAll(ZombieWorker.arguments(TTL, endpoints, services, locks));
    worker =
        new ProcessBuilder(ServerProgram.tied(command))
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    Thread.ofVirtual().start(this::listen);
    String pid = said.poll(START_SECONDS, TimeUnit.SECONDS);
    identity =
        Optional.ofNullable(pid)
            .filter(id -> id.matches("[0-9]+"))
            .flatMap(id -> ProcessIdentity.ofRunning(Long.parseLong(id)))
            .orElseThrow(() -> new IOException("the worker did not start"));
  }

  private void listen() {
    try (BufferedReader lines = worker.inputReader(StandardCharsets.UTF_8)) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        String[] words = line.split(" ", 3);
        if (words[0].equals(ZombieWorker.LOST)) {
          toldNanos.put(words[1], System.nanoTime());
          continue;
        }
        if (words[0].equals(ZombieWorker.HELD)) {
          toldNanos.remove(words[1]);
        }
        said.add(line);
      }
    } catch (IOException ended) {
      // The worker was killed; the thread that waits for its output notices this.
      return;
    }
  }

  /**
   * Stops the worker past its leases, takes over the first locks, writes with them, and wakes it.
   *
   * @param count of locks
   * @param narration receives a description of what happens to the first of them
   * @return the locks whose late holders were refused everywhere. A holder that had just lost its
   *     lock when it was stopped, as can happen on a busy machine, does not count.
   * @throws Violation if a late write changed a report, or worker-a was not told of its loss
   */
  Set<String> round(int count, Consumer<String> narration)
      throws IOException, SQLException, InterruptedException, Violation {
    List<String> chosen = locks.subList(0, count);
    long first = awaitHeld(chosen);
    narration.accept("worker-a holds the lock with token " + first + ", and writes");
    identity.signal(Signal.STOP);
    narration.accept("SIGSTOP freezes worker-a; its lease ends after " + TTL.toMillis() + " ms");
    List<LockHandle> held = takeOver(chosen);
    try {
      // Not earlier: the last statements of worker-a may still be on their way, and lock rows.
      services.endIdleTransactions();
      narration.accept(
          "worker-b gets the lock with token " + taken.get(chosen.get(0)) + ", and writes");
      for (LockHandle each : held) {
        for (Place place : Place.values()) {
          Optional<String> refusal = reports.write(place, each.token(), TEXT);
          if (refusal.isPresent()) {
            throw new IOException("the " + place.text() + " refused the holder: " + refusal.get());
          }
        }
      }
      long wokenNanos = System.nanoTime();
      identity.signal(Signal.CONT);
      narration.accept("SIGCONT wakes worker-a, which continues to write:");
      Map<String, Map<Place, String>> refusals = awaitRefusals(chosen);
      refusals
          .getOrDefault(chosen.get(0), Map.of())
          .forEach((place, why) -> narration.accept("  " + place.text() + ": " + why));
      for (String lock : chosen) {
        requireUnchanged(lock);
      }
      refusals.values().removeIf(each -> each.size() < Place.values().length);
      for (String lock : refusals.keySet()) {
        requireTold(lock, wokenNanos);
      }
      return refusals.keySet();
    } finally {
      held.stream().map(LockHandle::closeAsync).toList().forEach(CompletableFuture::join);
    }
  }

  /** The longest time from waking worker-a until its listener had reported a loss. */
  Duration longestUntilTold() {
    return Duration.ofNanos(longestUntilToldNanos);
  }

  private void requireTold(String lock, long wokenNanos) throws Violation {
    Long told = toldNanos.get(lock);
    if (told == null) {
      throw new Violation("worker-a was not told that it had lost '" + lock + "'");
    }
    longestUntilToldNanos = Math.max(longestUntilToldNanos, told - wokenNanos);
  }

  private List<LockHandle> takeOver(List<String> chosen) {
    List<CompletableFuture<LockHandle>> waiting =
        chosen.stream().map(lock -> client.locks().acquireAsync(lock, NEXT)).toList();
    List<LockHandle> held = waiting.stream().map(CompletableFuture::join).toList();
    held.forEach(each -> taken.put(each.name(), each.token().token()));
    return held;
  }

  /** Waits until the worker holds all of them again; returns the token of the first. */
  private long awaitHeld(List<String> chosen) throws IOException, InterruptedException {
    Map<String, Long> held = new TreeMap<>();
    while (!held.keySet().containsAll(chosen)) {
      String line = said.poll(START_SECONDS, TimeUnit.SECONDS);
      if (line == null) {
        throw new IOException("worker-a did not get its locks within " + START_SECONDS + " s");
      }
      String[] words = line.split(" ");
      if (words[0].equals(ZombieWorker.HELD)) {
        long token = Long.parseLong(words[2]);
        if (token > taken.getOrDefault(words[1], 0L)) {
          held.put(words[1], token);
        }
      }
    }
    return held.getOrDefault(chosen.get(0), 0L);
  }

  /** The refusals that name the token of worker-b, for each lock and place. */
  private Map<String, Map<Place, String>> awaitRefusals(List<String> chosen)
      throws InterruptedException {
    Map<String, Map<Place, String>> refusals = new TreeMap<>();
    int missing = chosen.size() * Place.values().length;
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(LATE_SECONDS);
    while (missing > 0) {
      String line = said.poll(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
      if (line == null) {
        break;
      }
      String[] words = line.split(" ", 4);
      boolean isRefusal =
          words[0].equals(ZombieWorker.LATE)
              && chosen.contains(words[1])
              && words[3].matches(".*\\btoken " + taken.get(words[1]) + "\\b.*");
      if (isRefusal) {
        refusals
            .computeIfAbsent(words[1], _ -> new EnumMap<>(Place.class))
            .put(Place.valueOf(words[2]), words[3]);
        missing--;
      }
    }
    return refusals;
  }

  private void requireUnchanged(String lock) throws IOException, SQLException, Violation {
    for (Place place : Place.values()) {
      String text =
          switch (place) {
            case STORE -> client.get(GuardedReports.key(lock)).text().orElse("");
            case TABLE -> services.textInTable(lock);
            case FILES -> services.textInFile(lock);
          };
      if (!text.equals(TEXT)) {
        throw new Violation(
            "a late write landed: '%s' in the %s is '%s'".formatted(lock, place.text(), text));
      }
    }
  }

  /** A holder that was replaced has changed a report, or does not know that it was replaced. */
  static final class Violation extends Exception {
    private static final long serialVersionUID = 1;

    Violation(String message) {
      super(message);
    }
  }

  @Override
  public void close() throws IOException {
    worker.getOutputStream().close();
    client.close();
  }
}
