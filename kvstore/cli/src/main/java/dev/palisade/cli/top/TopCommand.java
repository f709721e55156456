package dev.palisade.cli.top;

import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.nodes.AdminPages;
import dev.palisade.cli.nodes.NodeView;
import dev.palisade.cli.nodes.ObservedHealthView;
import dev.palisade.cli.nodes.Scrape;
import dev.palisade.cli.output.Json;
import dev.palisade.cli.output.Table;
import dev.palisade.client.NodeStatus;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.PalisadeException;
import dev.palisade.kv.activity.ClusterLoad;
import dev.palisade.kv.activity.NodeAnswers;
import dev.palisade.proto.kv.HeldLock;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** Shows the load of every node, and refreshes it. */
@Command(
    name = "top",
    description = {
      "Show the load of every node, failures, fences, events and callers, until you press Ctrl-C.",
      "",
      "BEHIND is the number of entries that the node has not applied yet. PUT/S, GET/S and"
          + " REFUSED/S are operations per second. P99 MS is the 99th percentile of their latency,"
          + " and SYNC MS that of syncs of the log. BUSIEST is the thread with the highest load. If"
          + " a node's metrics are not reachable from here, only its status is shown. Of the"
          + " first 200 fences, it shows the eight with the newest tokens. The events are the newest"
          + " warnings, new leaders and slow calls."
    })
public final class TopCommand extends TopView {
  private static final String STARTED = "grpc_server_started_total";

  private static final int MOST_SHOWN = 3;

  private final Map<String, Scrape> before = new HashMap<>();
  private final NewestEvents events = new NewestEvents();
  private @Nullable AdminPages pages;

  /** With the options of all commands. */
  public TopCommand(GlobalOptions options) {
    super(options);
  }

  /** The command with its further views. */
  public static CommandLine commandLine(GlobalOptions options) {
    CommandLine top = new CommandLine(new TopCommand(options));
    top.addSubcommand(new TopLoad(options));
    top.addSubcommand(new TopLocks(options));
    top.addSubcommand(new TopPrefixes(options));
    top.addSubcommand(new KeyView(options));
    return top;
  }

  @Override
  public Integer call() throws InterruptedException {
    try (AdminPages opened = AdminPages.open(options)) {
      pages = opened;
      return super.call();
    }
  }

  /** The first look has nothing to compare with. */
  @Override
  boolean prepare(PalisadeClient client) throws InterruptedException {
    nodes(NodeView.ask(client, options.endpoints()), Objects.requireNonNull(pages));
    return true;
  }

  @Override
  Screen look(PalisadeClient client) throws InterruptedException {
    List<NodeView> views = NodeView.ask(client, options.endpoints());
    Table nodes = nodes(views, Objects.requireNonNull(pages));
    List<String> problems = new ArrayList<>();
    NodeView.problem(views).ifPresent(problems::add);
    ObservedHealthView.of(views).failures().forEach(each -> problems.add(each.toString()));
    StringBuilder text = new StringBuilder(options.fit(nodes).toString());
    problems.forEach(each -> text.append(each).append('\n'));
    Json json = Json.object().put("nodes", nodes.json()).put("problems", problems);
    text.append(holdings(json));
    text.append(
        section("fences", json, () -> shown("fences", NewestFences.of(client.fences()), json)));
    text.append(section("events", json, () -> shown("events", events(client, views), json)));
    // Like the rest of this screen, these cover only the nodes that the user has named.
    List<String> answering = new ArrayList<>(AllMembers.of(views));
    answering.retainAll(
        views.stream().filter(view -> view.status().isPresent()).map(NodeView::endpoint).toList());
    if (!answering.isEmpty()) {
      text.append(section("locks", json, () -> locksOfEtcd(client, answering, json)));
      text.append(section("load", json, () -> busiestCallers(client, answering, json)));
    }
    return new Screen(text.toString(), json);
  }

  /** A part that cannot be read leaves the others on the screen. */
  private static String section(String name, Json json, Supplier<String> read) {
    try {
      return read.get();
    } catch (PalisadeException e) {
      json.put(name + "_error", e.getMessage());
      return "\ncannot read the " + name + ": " + e.getMessage() + "\n";
    }
  }

  private String shown(String name, Optional<Table> table, Json json) {
    json.put(name, table.map(Table::json).orElse(List.of()));
    return table.map(it -> "\n" + options.fit(it)).orElse("");
  }

  private Optional<Table> events(PalisadeClient client, List<NodeView> views) {
    for (NodeView view : views) {
      view.status().ifPresent(it -> events.read(client.nodes(), view.endpoint(), it.node()));
    }
    return events.table();
  }

  /** The metrics count only the store's own locks. */
  private static String locksOfEtcd(PalisadeClient client, List<String> answering, Json json) {
    List<HeldLock> locks =
        NodeAnswers.ofAny(answering, client.nodes()::holdersAsync).getLocksList().stream()
            .filter(HeldLock::getOfKeys)
            .limit(MOST_SHOWN)
            .toList();
    json.put(
        "etcd_locks",
        locks.stream()
            .map(
                lock ->
                    Json.object()
                        .putBytes("name", lock.getName().toByteArray())
                        .put("waiting", lock.getWaiting()))
            .toList());
    return (locks.isEmpty() ? "" : "\n")
        + String.join("", locks.stream().map(lock -> "lock " + TopLocks.heading(lock)).toList());
  }

  private String busiestCallers(PalisadeClient client, List<String> answering, Json json) {
    ClusterLoad load = TopLoad.ask(client, answering);
    json.put("load", TopLoad.json(load));
    return "\n"
        + TopLoad.heading(load)
        + options.fit(TopLoad.callers(load.callers().stream().limit(MOST_SHOWN).toList()))
        + "more: palisade top load | prefixes | locks | key KEY\n";
  }

  /** Every node counts all leases and locks, but only its own watches. */
  private String holdings(Json json) {
    if (before.isEmpty()) {
      return "";
    }
    long leases = (long) gauge("palisade_leases").getMax();
    long held = (long) gauge("palisade_locks_held").getMax();
    long waiting = (long) gauge("palisade_lock_waiters").getMax();
    long watches = (long) gauge("palisade_watches").getSum();
    long lagging = (long) gauge("palisade_watches_lagging").getSum();
    json.put("leases", leases).put("locks_held", held).put("lock_waiters", waiting);
    json.put("watches", watches).put("watches_lagging", lagging);
    return String.format(
        Locale.ROOT,
        "\nleases %,d, locks held %,d, clients waiting %,d, watches %,d (%,d behind)\n",
        leases,
        held,
        waiting,
        watches,
        lagging);
  }

  private DoubleSummaryStatistics gauge(String name) {
    return before.values().stream().mapToDouble(scrape -> scrape.sum(name)).summaryStatistics();
  }

  private Table nodes(List<NodeView> views, AdminPages pages) throws InterruptedException {
    long committed = NodeView.commitIndex(views);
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

  private static Table.Figure count(double number) {
    return new Table.Figure(number, "%,.0f");
  }

  private static Object millis(OptionalDouble seconds) {
    return seconds.isEmpty() ? "-" : new Table.Figure(1_000 * seconds.getAsDouble(), "%.1f");
  }
}
