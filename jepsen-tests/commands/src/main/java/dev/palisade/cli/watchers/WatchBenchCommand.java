package dev.palisade.cli.watchers;

import dev.palisade.cli.base.CommandFailed;
import dev.palisade.cli.base.Connection;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.base.OptionRange;
import dev.palisade.cli.bench.Pacer;
import dev.palisade.cli.nodes.AdminPages;
import dev.palisade.cli.nodes.NodeView;
import dev.palisade.cli.output.Json;
import dev.palisade.client.Bytes;
import dev.palisade.client.Changes;
import dev.palisade.client.ClientClosedException;
import dev.palisade.client.KeyRange;
import dev.palisade.client.NodeStatus;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.WatchOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures how long changes take to reach many watchers. */
@Command(
    name = "watch",
    description = {
      "Measure the time from the start of a put until a watcher has the change.",
      "",
      "Each watcher watches one key that begins with 'bench/watch/'; one client has 2,500 watchers."
          + " Also shows the most memory that a node used, if its admin port is reachable."
          + " Exits with 1 if a watcher missed a change or got one twice."
    })
public final class WatchBenchCommand implements Callable<Integer> {
  private static final int WATCHERS_OF_CLIENT = 2_500;
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(30);
  private static final Duration SAMPLE_EVERY = Duration.ofSeconds(2);

  private final GlobalOptions options;

  @Option(
      names = "--watchers",
      paramLabel = "N",
      defaultValue = "10000",
      description = "How many (default: ${DEFAULT-VALUE}).")
  private int watchers;

  @Option(
      names = "--watchers-per-key",
      paramLabel = "N",
      defaultValue = "1",
      description = "How many watchers get each change (default: ${DEFAULT-VALUE}).")
  private int watchersPerKey;

  @Option(
      names = "--rate",
      paramLabel = "R",
      defaultValue = "1000",
      description = "Puts a second (default: ${DEFAULT-VALUE}).")
  private int rate;

  @Option(
      names = "--seconds",
      paramLabel = "S",
      defaultValue = "20",
      description = "How long (default: ${DEFAULT-VALUE}).")
  private int seconds;

  @Option(
      names = "--warm-up",
      paramLabel = "S",
      defaultValue = "10",
      description =
          "Seconds of the same load before that, while the watches start (default: ${DEFAULT-VALUE}).")
  private int warmUpSeconds;

  private volatile long measuredFromNanos;
  private final Histogram lags = new ConcurrentHistogram(TimeUnit.MINUTES.toNanos(10), 3);
  private final AtomicLong arrived = new AtomicLong();
  private final AtomicLong wrong = new AtomicLong();

  /** With the options of all commands. */
  public WatchBenchCommand(GlobalOptions options) {
    this.options = options;
  }

  @Override
  public Integer call() throws InterruptedException {
    if (watchers < 1 || rate < 1 || seconds < 1) {
      throw new IllegalArgumentException("--watchers, --rate and --seconds must be at least 1");
    }
    OptionRange.check("--warm-up", warmUpSeconds, 0, 86_400);
    if (watchersPerKey < 1 || watchers % watchersPerKey != 0) {
      throw new IllegalArgumentException(
          "--watchers-per-key is %d; expected a divisor of --watchers, %d"
              .formatted(watchersPerKey, watchers));
    }
    List<PalisadeClient> clients = new ArrayList<>();
    long puts = (long) rate * (warmUpSeconds + seconds);
    long changes = puts * watchersPerKey;
    PeakMemory memory;
    try (PalisadeClient writer = newClient();
        AdminPages pages = AdminPages.open(options)) {
      memory = new PeakMemory(pages, adminEndpoints(writer));
      long before = writer.put("bench/watch/start", "").revision();
      for (int i = 0; i < watchers; i++) {
        if (i % WATCHERS_OF_CLIENT == 0) {
          clients.add(newClient());
        }
        clients
            .getLast()
            .watch(KeyRange.key(key(i)), WatchOptions.after(before))
            .subscribe(new Watcher());
      }
      Thread writing = Thread.ofPlatform().daemon().start(() -> write(writer, puts));
      while (!writing.join(SAMPLE_EVERY)) {
        memory.sample();
      }
      memory.sample();
      long deadline = System.nanoTime() + PATIENCE_NANOS;
      while (arrived.get() < changes && System.nanoTime() - deadline < 0) {
        LockSupport.parkNanos(10_000_000);
      }
    } finally {
      clients.forEach(PalisadeClient::close);
    }
    show(puts, memory);
    if (arrived.get() != changes || wrong.get() > 0) {
      throw new CommandFailed(
          ExitCode.ERROR,
          "%,d of %,d changes arrived, %,d of them twice or out of order"
              .formatted(arrived.get(), changes, wrong.get()));
    }
    return ExitCode.OK;
  }

  private PalisadeClient newClient() {
    return Connection.open(options);
  }

  private List<String> adminEndpoints(PalisadeClient client) {
    return NodeView.ask(client, options.endpoints()).stream()
        .flatMap(view -> view.status().flatMap(NodeStatus::adminEndpoint).stream())
        .toList();
  }

  private Bytes key(long number) {
    return Bytes.of("bench/watch/" + number % (watchers / watchersPerKey));
  }

  /** Starts each put when it is due, whether or not earlier ones were answered. */
  private void write(PalisadeClient writer, long puts) {
    Pacer pacer = new Pacer(rate);
    try {
      measuredFromNanos = pacer.awaitTurn(0) + TimeUnit.SECONDS.toNanos(warmUpSeconds);
      for (long i = 0; i < puts; i++) {
        long due = pacer.awaitTurn(i);
        var unused = writer.putAsync(key(i), Bytes.of(Long.toString(due)));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // The missing changes fail the command.
    }
  }

  private void show(long puts, PeakMemory memory) {
    double[] millis = {
      lags.getValueAtPercentile(50) / 1e6,
      lags.getValueAtPercentile(99) / 1e6,
      lags.getMaxValue() / 1e6
    };
    options.show(
        () ->
            Json.object()
                .put("watchers", watchers)
                .put("puts", puts)
                .put("arrived", arrived.get())
                .put("lag_p50_millis", millis[0])
                .put("lag_p99_millis", millis[1])
                .put("lag_max_millis", millis[2])
                .put("heap_mib", memory.heapMib())
                .put("resident_mib", memory.residentMib()),
        () ->
            String.format(
                    Locale.ROOT,
                    "%,d watchers, %,d puts a second: lag p50 %.1f ms, p99 %.1f ms, max %.1f ms%n",
                    watchers,
                    rate,
                    millis[0],
                    millis[1],
                    millis[2])
                + describe(memory));
  }

  private static String describe(PeakMemory memory) {
    return memory.heapMib() == 0
        ? ""
        : "a node used at most %d of %d MiB of heap, and %d MiB of resident memory\n"
            .formatted(memory.heapMib(), memory.heapLimitMib(), memory.residentMib());
  }

  /** Accepts all changes, and counts those that arrive twice or out of order. */
  private final class Watcher implements Flow.Subscriber<Changes> {
    private long last;

    @Override
    public void onSubscribe(Flow.Subscription subscription) {
      subscription.request(Long.MAX_VALUE);
    }

    @Override
    public void onNext(Changes changes) {
      long now = System.nanoTime();
      for (Changes.Change change : changes.changes()) {
        change
            .now()
            .map(kv -> Long.parseLong(kv.value().asText()))
            .filter(due -> due - measuredFromNanos >= 0)
            .ifPresent(due -> lags.recordValue(Math.max(0, now - due)));
      }
      if (changes.revision() <= last) {
        wrong.incrementAndGet();
      }
      last = changes.revision();
      arrived.incrementAndGet();
    }

    @Override
    public void onError(Throwable failure) {
      if (!(failure instanceof ClientClosedException)) {
        options.note("a watch has ended: " + failure.getMessage());
      }
    }

    @Override
    public void onComplete() {
      // A watch ends only with a failure.
    }
  }
}
