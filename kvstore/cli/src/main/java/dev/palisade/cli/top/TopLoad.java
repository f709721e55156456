package dev.palisade.cli.top;

import com.google.protobuf.ByteString;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.nodes.NodeView;
import dev.palisade.cli.output.Json;
import dev.palisade.cli.output.Table;
import dev.palisade.client.PalisadeClient;
import dev.palisade.kv.activity.ClusterLoad;
import dev.palisade.kv.activity.ClusterLoad.Row;
import dev.palisade.kv.activity.NodeAnswers;
import dev.palisade.proto.kv.OpenWatch;
import dev.palisade.proto.kv.SampledCall;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;

/** Shows who causes the load. */
@Command(
    name = "load",
    description = {
      "Show the busiest callers and prefixes, expensive requests, and watchers that lag.",
      "",
      "It covers both APIs and all members, and needs the verb admin. ROWS are the keys that a node"
          + " has read, whether or not the answer has them. SHARE weighs calls, rows and bytes. A"
          + " caller is a user with one library on one host; the address is that of its busiest"
          + " connection."
    })
final class TopLoad extends TopView {
  TopLoad(GlobalOptions options) {
    super(options);
  }

  static ClusterLoad ask(PalisadeClient client, List<String> members) {
    return ClusterLoad.of(NodeAnswers.ask(members, client.nodes()::loadAsync, AllMembers::why));
  }

  @Override
  Screen look(PalisadeClient client) {
    ClusterLoad load = ask(client, AllMembers.of(NodeView.ask(client, options.endpoints())));
    StringBuilder text = new StringBuilder(heading(load));
    if (!load.callers().isEmpty()) {
      text.append(options.fit(callers(load.callers())))
          .append('\n')
          .append(options.fit(prefixes(load)));
    }
    if (!load.expensive().isEmpty()) {
      text.append('\n').append(options.fit(expensive(load)));
    }
    text.append('\n')
        .append(load.lagging().isEmpty() ? "every watcher keeps up\n" : options.fit(lagging(load)));
    return new Screen(text.toString(), json(load));
  }

  static String heading(ClusterLoad load) {
    StringBuilder text = new StringBuilder();
    load.missing().forEach(each -> text.append("incomplete: ").append(each).append('\n'));
    return text.append(load.callers().isEmpty() ? "no calls" : "calls")
        .append(" in the last ")
        .append(Math.round(load.windowMillis() / 1e3))
        .append(" s")
        .append(
            load.callers().stream().anyMatch(Row::isEstimate)
                ? ", estimated from a sample\n"
                : "\n")
        .toString();
  }

  static Table callers(List<Row> rows) {
    Table table = new Table("CALLER", "LIBRARY", "SHARE %", "CALLS/S", "KIB/S", "ROWS/S", "MOSTLY");
    for (Row row : rows) {
      table.row(
          ClientText.of(row.caller())
              + (row.connections() > 1 ? " +" + (row.connections() - 1) : ""),
          ClientText.of(row.caller().getLibraryBytes()),
          Math.round(100 * row.share()),
          number(row.calls()),
          number(row.bytes() / 1_024),
          number(row.rows()),
          row.operation() + " " + subject(row.subject(), row.isPrefix()));
    }
    return table;
  }

  private static Table prefixes(ClusterLoad load) {
    Table table = new Table("KEYS", "SHARE %", "CALLS/S", "KIB/S", "ROWS/S", "MOSTLY");
    for (Row row : load.prefixes()) {
      table.row(
          subject(row),
          Math.round(100 * row.share()),
          number(row.calls()),
          number(row.bytes() / 1_024),
          number(row.rows()),
          row.operation() + " by " + ClientText.of(row.caller()));
    }
    return table;
  }

  private static Table expensive(ClusterLoad load) {
    Table table = new Table("EXPENSIVE REQUEST", "ROWS", "KIB", "MS", "WHEN", "CALLER");
    for (SampledCall call : load.expensive()) {
      table.row(
          call.getOperation() + " " + subject(call.getSubject(), call.getIsPrefix()),
          number(call.getRows()),
          number(call.getBytes() / 1_024.0),
          number(call.getTookNanos() / 1e6),
          ClientText.ago(call.getAgeMillis()),
          ClientText.of(call.getCaller()));
    }
    return table;
  }

  private static Table lagging(ClusterLoad load) {
    Table table = new Table("LAGGING WATCH FROM", "BEHIND", "STATE", "CALLER", "LIBRARY");
    for (OpenWatch watch : load.lagging()) {
      String open = watch.getBlocked() ? "waits for its client to read" : "catches up";
      table.row(
          ClientText.of(watch.getKey()),
          number(watch.getRevisionsBehind()),
          watch.hasEndedMillis() ? "disconnected " + ClientText.ago(watch.getEndedMillis()) : open,
          ClientText.of(watch.getCaller()),
          ClientText.of(watch.getCaller().getLibraryBytes()));
    }
    return table;
  }

  private static String subject(Row row) {
    return subject(row.subject(), row.isPrefix()) + (row.isRest() ? " (the rest)" : "");
  }

  private static String subject(ByteString subject, boolean isPrefix) {
    if (subject.isEmpty()) {
      return isPrefix ? "*" : "(no key)";
    }
    return ClientText.of(subject) + (isPrefix ? "*" : "");
  }

  private static String number(double value) {
    return String.format(
        Locale.ROOT, value < 10 && value != Math.rint(value) ? "%.1f" : "%,.0f", value);
  }

  static Json json(ClusterLoad load) {
    return Json.object()
        .put("window_millis", load.windowMillis())
        .put("callers", load.callers().stream().map(TopLoad::json).toList())
        .put("prefixes", load.prefixes().stream().map(TopLoad::json).toList())
        .put("expensive", load.expensive().stream().map(TopLoad::json).toList())
        .put("lagging_watches", load.lagging().stream().map(TopLoad::json).toList())
        .put("missing", load.missing());
  }

  private static Json json(Row row) {
    return Json.object()
        .put("caller", ClientText.json(row.caller()))
        .put("connections", row.connections())
        .put("operation", row.operation())
        .putBytes(row.isPrefix() ? "prefix" : "key", row.subject().toByteArray())
        .put("rest", row.isRest())
        .put("share", row.share())
        .put("calls_per_second", row.calls())
        .put("bytes_per_second", row.bytes())
        .put("rows_per_second", row.rows())
        .put("estimated", row.isEstimate());
  }

  private static Json json(SampledCall call) {
    return Json.object()
        .put("caller", ClientText.json(call.getCaller()))
        .put("operation", call.getOperation())
        .putBytes(call.getIsPrefix() ? "prefix" : "key", call.getSubject().toByteArray())
        .put("rows", call.getRows())
        .put("bytes", call.getBytes())
        .put("took_millis", call.getTookNanos() / 1e6)
        .put("age_millis", call.getAgeMillis());
  }

  private static Json json(OpenWatch watch) {
    return Json.object()
        .put("caller", ClientText.json(watch.getCaller()))
        .putBytes("key", watch.getKey().toByteArray())
        .putBytes("range_end", watch.getRangeEnd().toByteArray())
        .put("revisions_behind", watch.getRevisionsBehind())
        .put("blocked", watch.getBlocked())
        .put("ended_millis_ago", watch.hasEndedMillis() ? watch.getEndedMillis() : null);
  }
}
