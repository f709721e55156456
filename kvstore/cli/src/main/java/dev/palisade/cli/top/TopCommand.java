package dev.palisade.cli.top;

import dev.palisade.cli.base.CommandFailed;
import dev.palisade.cli.base.Connection;
import dev.palisade.cli.base.DurationText;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.nodes.AdminPages;
import dev.palisade.cli.nodes.NodeView;
import dev.palisade.cli.nodes.ObservedHealthView;
import dev.palisade.cli.nodes.Scrape;
import dev.palisade.cli.output.Table;
import dev.palisade.client.NodeStatus;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.PalisadeException;
import java.time.Duration;
import java.util.DoubleSummaryStatistics;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Shows the load of every node, and refreshes it. */
@Command(
    name = "top",
    mixinStandardHelpOptions = true,
    description = {
      "Show the load of every node, failures, fences and events, until you press Ctrl-C.",
      "",
      "BEHIND is the number of entries that the node has not applied yet. PUT/S, GET/S and"
          + " REFUSED/S are operations per second. P99 MS is the 99th percentile of their latency,"
          + " and SYNC MS that of syncs of the log. BUSIEST is the thread with the highest load. If"
          + " a node's metrics are not reachable from here, only its status is shown. Of the"
          + " first 200 fences, it shows the eight with the newest tokens. The events are the newest"
          + " warnings, new leaders and slow calls."
    })
public final class TopCommand implements Callable<Integer> {
  private static final String STARTED = "grpc_server_started_total";

  /** Moves the cursor to the upper left corner, and clears the screen from there. */
  private static final String CLEAR = "\u001b[H\u001b[J";

  private final GlobalOptions options;

  @Option(
      names = "--interval",
      paramLabel = "TIME",
      converter = DurationText.class,
      description = "Time between two refreshes, for example 500ms. Default: 2s.")
  private Duration interval = Duration.ofSeconds(2);

  @Option(
      names = "--times",
      paramLabel = "N",
      description = "Exit after this many refreshes; 0 for no limit. Default: 0.")
  private int times;

  private final Map<String, Scrape> before = new HashMap<>();
  private final NewestEvents events = new NewestEvents();

  /** With the options of all commands. */
  public TopCommand(GlobalOptions options) {
    this.options = options;
  }

  /** The command with its further views. */
  public static CommandLine commandLine(GlobalOptions options) {
    CommandLine top = new CommandLine(new TopCommand(options));
    return top;
  }

  @Override
  public Integer call() throws InterruptedException {
    if (times < 0 || interval.toMillis() < 100) {
      throw new CommandFailed(
          ExitCode.USAGE, "--times must be at least 0, and --interval at least 100ms");
    }
    try (PalisadeClient client = Connection.open(options);
        AdminPages pages = AdminPages.open(options)) {
      // The first look has nothing to compare with.
      look(NodeView.ask(client, options.endpoints()), pages);
      for (int shown = 0; times == 0 || shown < times; shown++) {
        Thread.sleep(interval.toMillis());
        String screen = screen(client, pages);
        boolean isTerminal = options.environment().isTerminal();
        options.environment().out().print(isTerminal ? CLEAR + screen : screen);
        options.environment().out().flush();
      }
    }
    return ExitCode.OK;
  }

  private String screen(PalisadeClient client, AdminPages pages) throws InterruptedException {
    List<NodeView> views = NodeView.ask(client, options.endpoints());
    StringBuilder screen = new StringBuilder(options.fit(look(views, pages)).toString());
    NodeView.problem(views).ifPresent(problem -> screen.append(problem).append('\n'));
    ObservedHealthView.of(views).failures().forEach(each -> screen.append(each).append('\n'));
    screen.append(holdings());
    try {
      NewestFences.of(client.fences())
          .ifPresent(table -> screen.append('\n').append(options.fit(table)));
    } catch (PalisadeException e) {
      screen.append("\ncannot read the fences: ").append(e.getMessage()).append('\n');
    }
    try {
      for (NodeView view : views) {
        view.status().ifPresent(it -> events.read(client.nodes(), view.endpoint(), it.node()));
      }
    } catch (PalisadeException e) {
      screen.append("\ncannot read the events: ").append(e.getMessage()).append('\n');
    }
    events.table().ifPresent(table -> screen.append('\n').append(options.fit(table)));
    return screen.toString();
  }

  /** Every node counts all leases and locks, but only its own watches. */
  private String holdings() {
    return before.isEmpty()
        ? ""
        : "\nleases %s, locks held %s, clients waiting %s, watches %s (%s behind)\n"
            .formatted(
                count(gauge("palisade_leases").getMax()),
                count(gauge("palisade_locks_held").getMax()),
                count(gauge("palisade_lock_waiters").getMax()),
                count(gauge("palisade_watches").getSum()),
                count(gauge("palisade_watches_lagging").getSum()));
  }

  private DoubleSummaryStatistics gauge(String name) {
    return before.values().stream().mapToDouble(scrape -> scrape.sum(name)).summaryStatistics();
  }

  private Table look(List<NodeView> views, AdminPages pages) throws InterruptedException {
    long committed =
        views.stream()
            .flatMap(view -> view.status().stream())
            .mapToLong(NodeStatus::commitIndex)
            .max()
            .orElse(0);
    Table table =
        new Table(
            "NODE",
            "ROLE",
            "TERM",
            "BEHIND",
            "PUT/S",
            "GET/S",
            "REFUSED/S",
            "P99 MS",
            "SYNC MS",
            "BUSIEST");
    for (NodeView view : views) {
      if (view.status().isEmpty()) {
        before.remove(view.endpoint());
        table.row(view.endpoint(), view.problem(), "-", "-", "-", "-", "-", "-", "-", "-");
        continue;
      }
      NodeStatus status = view.status().get();
      Scrape now = scrape(pages, view.metricsEndpoint().orElse(""));
      Scrape earlier = now == null ? null : before.put(view.endpoint(), now);
      long behind = Math.max(0, committed - status.appliedIndex());
      if (now == null || earlier == null) {
        table.row(
            status.node(), status.role(), status.term(), behind, "-", "-", "-", "-", "-", "-");
      } else {
        table.row(
            status.node(),
            status.role(),
            status.term(),
            behind,
            count(now.rate(earlier, STARTED, "grpc_method=\"Put\"")),
            count(now.rate(earlier, STARTED, "grpc_method=\"Get\"")),
            count(now.rate(earlier, "palisade_refusals_total")),
            millis(now.slowest(earlier, "grpc_server_handling_seconds")),
            millis(now.slowest(earlier, "palisade_log_sync_duration_seconds")),
            busiest(now, earlier));
      }
    }
    return table;
  }

  /** Null if the page cannot be read from here. */
  private static @Nullable Scrape scrape(AdminPages pages, String endpoint)
      throws InterruptedException {
    Optional<String> page =
        endpoint.isEmpty() ? Optional.empty() : pages.read(endpoint, "/metrics");
    return page.isEmpty() ? null : Scrape.of(System.nanoTime() / 1e9, page.get());
  }

  private static String busiest(Scrape now, Scrape earlier) {
    String name = "-";
    double most = 0;
    for (String thread : List.of("replica", "log-writer", "applier", "snapshots")) {
      double busy =
          now.rate(earlier, "palisade_thread_busy_seconds_total", "thread=\"" + thread + "\"");
      if (busy > most) {
        most = busy;
        name = thread;
      }
    }
    return most == 0 ? "-" : "%s %.0f %%".formatted(name, 100 * Math.min(1, most));
  }

  private static String count(double number) {
    return String.format(Locale.ROOT, "%,.0f", number);
  }

  private static String millis(OptionalDouble seconds) {
    return seconds.isEmpty()
        ? "-"
        : String.format(Locale.ROOT, "%.1f", 1_000 * seconds.getAsDouble());
  }
}
