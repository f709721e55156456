package dev.palisade.kv.activity;

import com.google.protobuf.ByteString;
import dev.palisade.proto.kv.ClientName;
import dev.palisade.proto.kv.LoadResponse;
import dev.palisade.proto.kv.OpenWatch;
import dev.palisade.proto.kv.SampledCall;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Who causes the load of a cluster, and on which keys. Each list begins with its largest entry.
 *
 * @param callers one for each user, host and library
 * @param missing a sentence for each node whose clients are not included
 */
public record ClusterLoad(
    long windowMillis,
    List<Row> callers,
    List<Row> prefixes,
    List<SampledCall> expensive,
    List<OpenWatch> lagging,
    List<String> missing) {
  private static final int MOST_ROWS = 20;
  private static final int MOST_EXPENSIVE = 10;

  /**
   * The calls of one caller, or on one prefix. Figures are for one second.
   *
   * @param caller the busiest connection of the busiest caller
   * @param connections how many of that caller the sample has
   * @param operation the one with the highest cost
   * @param subject the key or prefix with the highest cost; empty for calls without one
   * @param isRest whether longer prefixes have rows of their own
   * @param share of the cost of all calls, from 0 to 1
   */
  public record Row(
      ClientName caller,
      int connections,
      String operation,
      ByteString subject,
      boolean isPrefix,
      boolean isRest,
      double calls,
      double bytes,
      double rows,
      double share,
      boolean isEstimate) {}

  public static ClusterLoad of(NodeAnswers<LoadResponse> nodes) {
    List<CallRate> all = new ArrayList<>();
    for (LoadResponse node : nodes.answers()) {
      node.getSamplesList()
          .forEach(
              call ->
                  all.add(
                      new CallRate(call, call.getStandsFor() * 1_000 / node.getWindowMillis())));
    }
    Total total =
        new Total(
            CallRate.sum(all, CallRate::cost),
            all.stream().anyMatch(each -> each.call().getStandsFor() > 1));
    return new ClusterLoad(
        nodes.answers().stream().mapToLong(LoadResponse::getWindowMillis).max().orElse(0),
        byCaller(all).stream()
            .limit(MOST_ROWS)
            .map(calls -> total.rowOf(calls, HotPrefixes.of(calls).getFirst()))
            .toList(),
        HotPrefixes.of(all).stream().map(part -> total.rowOf(part.calls(), part)).toList(),
        nodes.answers().stream()
            .flatMap(node -> node.getExpensiveList().stream())
            .sorted(Comparator.comparingLong(call -> -call.getCost()))
            .limit(MOST_EXPENSIVE)
            .toList(),
        nodes.answers().stream()
            .flatMap(node -> node.getLaggingList().stream())
            .sorted(Comparator.comparingLong(watch -> -watch.getRevisionsBehind()))
            .limit(MOST_ROWS)
            .toList(),
        nodes.missing());
  }

  /** Without the port: a process has many connections, and a script opens one for each call. */
  private static List<List<CallRate>> byCaller(List<CallRate> calls) {
    return CallRate.grouped(
        calls,
        call -> {
          ClientName caller = call.getCaller();
          String host = caller.getAddress().substring(0, caller.getAddress().lastIndexOf(':') + 1);
          return List.of(caller.getUser(), host, caller.getLibrary());
        });
  }

  /** Once a call is left out, it may be missing from any row. */
  private record Total(double cost, boolean isEstimate) {
    Row rowOf(List<CallRate> calls, HotPrefixes.Part hottest) {
      List<List<CallRate>> connections =
          CallRate.grouped(byCaller(calls).getFirst(), call -> call.getCaller().getAddress());
      return new Row(
          connections.getFirst().getFirst().call().getCaller(),
          connections.size(),
          CallRate.grouped(byCaller(hottest.calls()).getFirst(), SampledCall::getOperation)
              .getFirst()
              .getFirst()
              .call()
              .getOperation(),
          hottest.subject(),
          hottest.isPrefix(),
          hottest.isRest(),
          CallRate.sum(calls, CallRate::perSecond),
          CallRate.sum(calls, each -> each.perSecond() * each.call().getBytes()),
          CallRate.sum(calls, each -> each.perSecond() * each.call().getRows()),
          CallRate.sum(calls, CallRate::cost) / cost,
          isEstimate);
    }
  }
}
