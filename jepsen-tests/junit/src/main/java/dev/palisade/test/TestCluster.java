package dev.palisade.test;

import dev.palisade.client.PalisadeClient;
import dev.palisade.client.PalisadeClientBuilder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A cluster of real nodes on this machine, and the faults that a test can inject. Thread-safe. */
public final class TestCluster implements AutoCloseable {
  private static final int LOOKS_FOR_A_LEADER = 600;
  private static final long BETWEEN_LOOKS_MILLIS = 50;

  private final SteeredProcess process;
  private final List<TestNode> nodes;
  private final ObservedCalls observed = new ObservedCalls();
  private final PalisadeClient keeper;

  /** Clients of the current test. Guarded by this. */
  private final List<PalisadeClient> clients = new ArrayList<>();

  /** Guarded by this. */
  private @Nullable PalisadeClient shared;

  /** Guarded by this. */
  private TestHistory history = new TestHistory();

  private TestCluster(SteeredProcess process) {
    this.process = process;
    List<String> endpoints = Arrays.asList(process.order("endpoints").split(",", -1));
    List<TestNode> created = new ArrayList<>();
    for (int n = 1; n <= endpoints.size(); n++) {
      created.add(new TestNode(this, process, n, endpoints.get(n - 1)));
    }
    nodes = List.copyOf(created);
    keeper = PalisadeClient.builder().endpoints(endpoints).timeout(Duration.ofSeconds(30)).build();
  }

  /**
   * Starts a cluster without JUnit's help, and waits until it serves; close it at the end.
   *
   * @param nodes 1 to 9
   * @param settings of the server, by name
   * @throws IllegalStateException if it does not start; the message says why
   */
  public static TestCluster start(int nodes, Map<String, String> settings) {
    SteeredProcess process = SteeredProcess.start(nodes, settings);
    boolean serves = false;
    try {
      process.order("ready");
      TestCluster cluster = new TestCluster(process);
      serves = true;
      return cluster;
    } finally {
      if (!serves) {
        process.close();
      }
    }
  }

  /**
   * Where clients reach the nodes, as host:port, for clients that the application creates itself.
   * Their calls are not part of the check at the end of a test.
   */
  public List<String> endpoints() {
    observed.othersMayWrite();
    return nodes.stream().map(TestNode::endpoint).toList();
  }

  /** The client of the current test; closed at its end. */
  public synchronized PalisadeClient client() {
    PalisadeClient present = shared;
    if (present == null) {
      present = newClient(builder -> builder);
      shared = present;
    }
    return present;
  }

  /** Another client, as for a second instance of the application; closed with the test. */
  public synchronized PalisadeClient newClient(UnaryOperator<PalisadeClientBuilder> settings) {
    PalisadeClientBuilder builder =
        PalisadeClient.builder()
            .endpoints(nodes.stream().map(TestNode::endpoint).toList())
            .onCalls(observed);
    PalisadeClient client = settings.apply(builder).build();
    clients.add(client);
    return client;
  }

  /** The calls that the current test records itself. */
  public synchronized TestHistory history() {
    return history;
  }

  /** All nodes. */
  public List<TestNode> nodes() {
    return nodes;
  }

  /** The node with this number, from 1. */
  public TestNode node(int number) {
    return nodes.get(number - 1);
  }

  /**
   * The node that leads now; waits for an election if there is none.
   *
   * @throws IllegalStateException if there is none within 30 seconds
   */
  public TestNode leader() {
    for (int look = 0; look < LOOKS_FOR_A_LEADER; look++) {
      int leader = Integer.parseInt(process.order("leader"));
      if (leader > 0) {
        return node(leader);
      }
      pause();
    }
    throw new IllegalStateException("the cluster has no leader; is a majority of its nodes up?");
  }

  private static void pause() {
    try {
      Thread.sleep(BETWEEN_LOOKS_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while waiting for a leader", e);
    }
  }

  /** The nodes that do not lead now. */
  public List<TestNode> followers() {
    TestNode leader = leader();
    return nodes.stream().filter(node -> node != leader).toList();
  }

  /**
   * Divides the network: these nodes reach each other, and not the rest, until {@link #heal}.
   * Clients reach all nodes.
   */
  public void cut(TestNode... oneSide) {
    between(oneSide, "cut");
  }

  /** Delays all messages between these nodes and the rest, until {@link #heal}. */
  public void delay(Duration delay, TestNode... oneSide) {
    between(oneSide, "delay", Long.toString(delay.toMillis()));
  }

  private void between(TestNode[] oneSide, String order, String... more) {
    List<TestNode> some = List.of(oneSide);
    List<TestNode> rest = nodes.stream().filter(node -> !some.contains(node)).toList();
    if (some.isEmpty() || rest.isEmpty()) {
      return;
    }
    List<String> words = new ArrayList<>(List.of(order, numbers(some), numbers(rest)));
    words.addAll(List.of(more));
    process.order(words.toArray(String[]::new));
  }

  private static String numbers(List<TestNode> some) {
    return some.stream()
        .map(node -> Integer.toString(node.number()))
        .collect(Collectors.joining(","));
  }

  /** A network for clients that a test can cut: {@code newClient(link::connect)}. */
  public ClientLink newLink() {
    return new ClientLink(process);
  }

  /**
   * Ends all leases, as if they had expired, and so frees all locks. Each holder hears of its loss
   * at its next renewal, within a third of its time to live.
   */
  public void endLeases() {
    keeper.leases().list().forEach(each -> keeper.leases().revoke(each.lease()));
  }

  /**
   * Ends all faults: restores the network, starts the nodes that are down, resumes those that are
   * paused. Returns when all of them serve.
   */
  public void heal() {
    process.order("heal");
    process.order("ready");
  }

  /** Begins a test: all nodes are healthy, the store is empty, nothing is recorded. */
  void begin() {
    heal();
    EmptyStore.make(keeper);
    observed.restart();
  }

  /**
   * Ends a test: closes its clients and judges what they saw.
   *
   * @param name of the test, for the files that it leaves if something is wrong
   * @return what is wrong; empty if nothing is
   */
  List<String> end(String name, boolean failed) {
    List<PalisadeClient> open;
    TestHistory recorded;
    synchronized (this) {
      open = List.copyOf(clients);
      clients.clear();
      shared = null;
      recorded = history;
      history = new TestHistory();
    }
    open.forEach(PalisadeClient::close);
    List<String> findings = new ArrayList<>(observed.findings());
    recorded.judge(process, name).ifPresent(findings::add);
    if (failed || !findings.isEmpty()) {
      keepLogs(name);
    }
    return findings;
  }

  private void keepLogs(String name) {
    for (TestNode node : nodes) {
      Path log = node.log();
      try {
        if (Files.exists(log)) {
          Path kept = Reports.file(name + "-" + node + ".log");
          Files.copy(log, kept, StandardCopyOption.REPLACE_EXISTING);
        }
      } catch (IOException e) {
        throw new UncheckedIOException("could not keep " + log, e);
      }
    }
  }

  /** Ends the nodes and removes their files. */
  @Override
  public void close() {
    List<PalisadeClient> open;
    synchronized (this) {
      open = List.copyOf(clients);
      clients.clear();
    }
    open.forEach(PalisadeClient::close);
    keeper.close();
    process.close();
  }
}
