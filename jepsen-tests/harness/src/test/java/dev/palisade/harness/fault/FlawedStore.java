package dev.palisade.harness.fault;

import dev.palisade.harness.client.NodeClient;
import dev.palisade.harness.cluster.NodePlan;
import dev.palisade.harness.cluster.NodeView;
import dev.palisade.harness.cluster.SystemUnderTest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/** A store in memory with one flaw. Node 1 leads, and node 2 while a fault lasts. */
final class FlawedStore implements SystemUnderTest, RunClients {
  enum Flaw {
    NONE,
    ELECTS_NOBODY,
    LEADER_GOES_ON,
    LEADER_RETURNS_STALE,
    SUCCESSOR_IGNORES_TOKENS,
    LEADER_IGNORES_TOKENS
  }

  private final Flaw flaw;
  private final Set<String> keys = ConcurrentHashMap.newKeySet();
  private final AtomicLong liveToken = new AtomicLong();
  private final AtomicLong events = new AtomicLong();
  private volatile BooleanSupplier hasFault = () -> false;
  private volatile Runnable beforeGrant = () -> {};

  FlawedStore(Flaw flaw) {
    this.flaw = flaw;
  }

  void sufferFrom(Nemesis nemesis) {
    hasFault = () -> !nemesis.activeNow().isEmpty();
  }

  void beforeEachGrant(Runnable action) {
    beforeGrant = action;
  }

  @Override
  public String name() {
    return "flawed";
  }

  @Override
  public Optional<String> unavailableReason() {
    return Optional.empty();
  }

  @Override
  public List<String> command(NodePlan node, List<NodePlan> all) {
    return List.of("sleep", "1000");
  }

  @Override
  public NodeView observe(NodePlan node) {
    int leader = hasFault.getAsBoolean() && flaw != Flaw.ELECTS_NOBODY ? 2 : 1;
    return new NodeView(true, node.number() == leader ? "LEADER" : "FOLLOWER", 1, leader, 0, 0);
  }

  @Override
  public Path logDirectory(NodePlan node) {
    return node.directory();
  }

  @Override
  public Path stateDirectory(NodePlan node) {
    return node.directory();
  }

  @Override
  public Optional<NodeClient> open(int node) {
    return Optional.of(new Node(node));
  }

  @Override
  public long successes() {
    return events.addAndGet(100);
  }

  @Override
  public long reports(int node) {
    return events.addAndGet(100);
  }

  @Override
  public void failoversEnded() {}

  private final class Node implements NodeClient {
    private final boolean isOldLeader;

    Node(int node) {
      isOldLeader = node == 1;
    }

    @Override
    public void put(String key) throws IOException {
      requireMajority();
      keys.add(key);
    }

    @Override
    public boolean exists(String key) throws IOException {
      requireMajority();
      return keys.contains(key) && !(isOldLeader && flaw == Flaw.LEADER_RETURNS_STALE);
    }

    @Override
    public long grant(String fence) throws IOException {
      requireMajority();
      beforeGrant.run();
      return liveToken.incrementAndGet();
    }

    @Override
    public boolean putFenced(String key, String fence, long token) throws IOException {
      requireMajority();
      return token == liveToken.get()
          || flaw == (isOldLeader ? Flaw.LEADER_IGNORES_TOKENS : Flaw.SUCCESSOR_IGNORES_TOKENS);
    }

    private void requireMajority() throws IOException {
      if (isOldLeader && hasFault.getAsBoolean() && flaw != Flaw.LEADER_GOES_ON) {
        throw new IOException("no majority");
      }
    }

    @Override
    public void close() {}
  }
}
