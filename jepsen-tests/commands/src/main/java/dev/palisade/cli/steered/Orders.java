package dev.palisade.cli.steered;

import dev.palisade.checker.Linearizability;
import dev.palisade.checker.Verdict;
import dev.palisade.checker.format.HistoryFormat;
import dev.palisade.checker.history.History;
import dev.palisade.checker.model.CasRegister.FailedCas;
import dev.palisade.checker.model.Model;
import dev.palisade.checker.model.Models;
import dev.palisade.checker.model.NilRead;
import dev.palisade.checker.report.HtmlReport;
import dev.palisade.harness.cluster.Cluster;
import dev.palisade.harness.net.ClientRelay;
import dev.palisade.harness.net.Impairment;
import dev.palisade.harness.net.Link;
import dev.palisade.harness.net.Net;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Carries out orders on a cluster. Used by one thread. */
final class Orders {
  private static final Duration START = Duration.ofSeconds(60);
  private static final Duration JUDGEMENT = Duration.ofSeconds(60);

  private final Cluster cluster;
  private final List<Net.Hold> impairments = new ArrayList<>();

  /** By port. They end with this process. */
  private final Map<String, ClientRelay> clientLinks = new TreeMap<>();

  Orders(Cluster cluster) {
    this.cluster = cluster;
  }

  /**
   * Carries out one order.
   *
   * @param order its name and its arguments
   * @return what to answer; may be empty
   * @throws IllegalArgumentException if it is unknown, or something in it
   */
  String carryOut(List<String> order) throws IOException, InterruptedException {
    return switch (order.getFirst()) {
      case "endpoints" -> endpoints();
      case "leader" -> Integer.toString(cluster.leader().orElse(0));
      case "kill" -> told(cluster.kill(node(order)));
      case "stop" -> told(cluster.stop(node(order)));
      case "start" -> told(cluster.start(node(order)));
      case "pause" -> told(cluster.pause(node(order)));
      case "resume" -> told(cluster.resume(node(order)));
      case "log" -> cluster.log(node(order)).toString();
      case "cut" -> impair(order, new Impairment.Cut());
      case "delay" -> impair(order, new Impairment.Delay(Integer.parseInt(order.get(3)), 0));
      case "link" -> newLink();
      case "cut-link" -> cutLink(order.get(1));
      case "heal" -> heal();
      case "ready" -> ready();
      case "judge" -> judge(order);
      default -> throw new IllegalArgumentException("unknown order '" + order.getFirst() + "'");
    };
  }

  private static String told(boolean happened) {
    return happened ? "done" : "unchanged";
  }

  private static int node(List<String> order) {
    return Integer.parseInt(order.get(1));
  }

  private static List<Integer> nodes(String numbers) {
    return Arrays.stream(numbers.split(",", -1)).map(Integer::valueOf).toList();
  }

  private String endpoints() {
    return cluster.nodes().stream()
        .map(node -> cluster.clientAddress(node).toString())
        .collect(Collectors.joining(","));
  }

  /** Both directions between the nodes of the first and the second list. */
  private String impair(List<String> order, Impairment impairment) {
    List<Link> links = Link.between(nodes(order.get(1)), nodes(order.get(2)));
    impairments.add(cluster.net().impair(links, impairment));
    return "";
  }

  private String newLink() {
    ClientRelay link =
        new ClientRelay(cluster.nodes().stream().map(cluster::clientAddress).toList());
    String port = Integer.toString(link.port());
    clientLinks.put(port, link);
    return port;
  }

  private String cutLink(String port) {
    ClientRelay link = Objects.requireNonNull(clientLinks.get(port));
    link.setCut(true);
    impairments.add(() -> link.setCut(false));
    return "";
  }

  private String heal() {
    impairments.forEach(Net.Hold::off);
    impairments.clear();
    return "";
  }

  /** Starts nodes that are down, resumes paused ones, and waits until all nodes serve. */
  private String ready() throws InterruptedException {
    cluster.revive();
    if (!cluster.awaitReady(START)) {
      throw new IllegalStateException(
          "not all nodes serve after %d s: %s"
                  .formatted(
                      START.toSeconds(),
                      cluster.nodes().stream()
                          .map(node -> "n" + node + " " + cluster.life(node))
                          .collect(Collectors.joining(", ")))
              + String.join("; ", cluster.unexpectedExits()));
    }
    return "";
  }

  /** Judges a history in a file; the answer is empty if it is linearizable. */
  private static String judge(List<String> order) throws IOException {
    Path file = Path.of(order.get(1));
    Object initial = HistoryFormat.JSONL.parseValue(order.get(3));
    Model<?> model =
        Models.named(
            order.get(2), new Models.Parameters(initial, NilRead.ABSENT, FailedCas.DROPPED, 1));
    History history = HistoryFormat.JSONL.read(file);
    Verdict verdict = Linearizability.of(model).timeout(JUDGEMENT).check(history);
    if (verdict instanceof Verdict.Linearizable) {
      return "";
    }
    Path page = Path.of(order.get(4));
    Files.writeString(page, HtmlReport.of(order.get(5), history, verdict));
    return switch (verdict) {
      case Verdict.Violation violation -> described(violation);
      case Verdict.Undecided undecided -> "undecided: " + undecided.detail();
      case Verdict.Linearizable linearizable -> throw new AssertionError(linearizable);
    };
  }

  private static String described(Verdict.Violation violation) {
    String where = violation.key() == null ? "" : " on " + violation.key();
    String states =
        violation.states().stream()
            .limit(3)
            .map(Verdict.PossibleState::reason)
            .collect(Collectors.joining(", or "));
    return "no order of the calls explains '%s%s' with argument %s and result %s: it %s; the %d calls of %s prove it"
        .formatted(
            violation.failing().f(),
            where,
            violation.failing().argument(),
            violation.failing().result(),
            states.isEmpty() ? "fits nowhere" : states,
            violation.minimal().callCount(),
            violation.minimal().calls().stream()
                .map(call -> "'" + call.f() + " " + call.argument() + " → " + call.result() + "'")
                .limit(8)
                .collect(Collectors.joining(", ")));
  }
}
