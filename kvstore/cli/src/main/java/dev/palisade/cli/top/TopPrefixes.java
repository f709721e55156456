package dev.palisade.cli.top;

import dev.palisade.cli.base.CommandFailed;
import dev.palisade.cli.base.DurationText;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.nodes.NodeView;
import dev.palisade.cli.output.BytesText;
import dev.palisade.cli.output.Json;
import dev.palisade.client.Bytes;
import dev.palisade.client.NodeFailedException;
import dev.palisade.client.NodeStatus;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.PalisadeException;
import dev.palisade.client.TimedOutException;
import dev.palisade.proto.kv.GrowingPrefix;
import dev.palisade.proto.kv.PrefixAmount;
import dev.palisade.proto.kv.PrefixRow;
import dev.palisade.proto.kv.PrefixesResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Shows what fills the store, as one node counts it. */
@Command(
    name = "prefixes",
    description = {
      "Show what fills the store: the prefixes that grow, and the largest ones.",
      "",
      "The first table names the prefixes that gained the most keys, at any depth. The second"
          + " divides PREFIX at the next slash. BYTES are those of keys and values, before"
          + " compression. OLD are overwritten and deleted versions that are not compacted yet. A ~"
          + " marks an estimate. With roles, this needs the verb admin."
    })
final class TopPrefixes extends TopView {
  @Parameters(
      arity = "0..1",
      paramLabel = "PREFIX",
      description = "The prefix to open. Default: all keys.")
  private String prefix = "";

  @Option(
      names = "--window",
      paramLabel = "TIME",
      converter = DurationText.class,
      description = "Show the growth of this time, from 1s to 60m. Default: 10s.")
  private Duration window = Duration.ofSeconds(10);

  @Option(names = "--hex", description = "Read PREFIX and show prefixes in hexadecimal.")
  private boolean hex;

  /** The node that answered last, and so has the counts. */
  private @Nullable String endpoint;

  TopPrefixes(GlobalOptions options) {
    super(options);
  }

  @Override
  Screen look(PalisadeClient client) {
    if (window.toSeconds() < 1) {
      throw new CommandFailed(ExitCode.USAGE, "--window must be from 1s to 60m");
    }
    PrefixesResponse answer = askAny(client);
    return new Screen(new PrefixesText(answer, names()).toString(), json(answer));
  }

  private PrefixesResponse askAny(PalisadeClient client) {
    PalisadeException failure = null;
    if (endpoint != null) {
      try {
        return ask(client, endpoint, false);
      } catch (NodeFailedException | TimedOutException e) {
        failure = e;
      }
    }
    // The most current node first: one that is cut off would show no growth.
    List<NodeView> nodes = new ArrayList<>(NodeView.ask(client, options.endpoints()));
    nodes.sort(
        Comparator.comparingLong(node -> -node.status().map(NodeStatus::appliedIndex).orElse(-1L)));
    for (NodeView node : nodes) {
      try {
        endpoint = node.endpoint();
        return ask(client, endpoint, true);
      } catch (NodeFailedException | TimedOutException e) {
        failure = failure == null ? e : failure;
      }
    }
    throw Objects.requireNonNull(failure);
  }

  private PrefixesResponse ask(PalisadeClient client, String node, boolean recount) {
    Bytes opened = Bytes.wrap(names().parse(prefix));
    PrefixesResponse answer = client.nodes().prefixes(node, opened, window, recount);
    while (answer.getCounting()) {
      if (recount) {
        options.progress(
            answer.hasTotal()
                ? "counting the history"
                : String.format(Locale.ROOT, "counted %,d keys so far", answer.getCountedKeys()));
      }
      answer = client.nodes().prefixes(node, opened, window, false);
    }
    return answer;
  }

  private BytesText names() {
    return hex ? BytesText.HEX : BytesText.ESCAPED;
  }

  private static Json json(PrefixesResponse answer) {
    return Json.object()
        .put("node", answer.getNode())
        .put("age_millis", answer.getAgeMillis())
        .put("window_millis", answer.getWindowMillis())
        .put("growing", answer.getGrowingList().stream().map(TopPrefixes::json).toList())
        .put("total", json(answer.getTotal()))
        .put("children", answer.getChildrenList().stream().map(TopPrefixes::json).toList())
        .put("rest", answer.hasRest() ? json(answer.getRest()) : null);
  }

  private static Json json(GrowingPrefix growing) {
    return Json.object()
        .putBytes("prefix", growing.getPrefix().toByteArray())
        .put("growth", json(growing.getGrowth()));
  }

  private static Json json(PrefixRow row) {
    return Json.object()
        .putBytes("prefix", row.getPrefix().toByteArray())
        .put("single_key", row.getSingleKey())
        .put("live", json(row.getLive()))
        .put("history", json(row.getHistory()))
        .put("growth", json(row.getGrowth()));
  }

  private static Json json(PrefixAmount amount) {
    return Json.object()
        .put("count", amount.getCount())
        .put("bytes", amount.getBytes())
        .put("count_estimated", amount.getCountEstimated())
        .put("bytes_estimated", amount.getBytesEstimated());
  }
}
