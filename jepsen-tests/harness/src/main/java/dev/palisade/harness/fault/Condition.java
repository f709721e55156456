package dev.palisade.harness.fault;

import dev.palisade.harness.cluster.Cluster;
import dev.palisade.harness.cluster.ClusterException;
import dev.palisade.harness.net.NetException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * A fault that lasts, and under which a cluster should still serve. Conditions come one after the
 * other, never in a random schedule. {@link Conditions} has them all.
 */
public final class Condition implements Fault {
  /** Begins a condition. */
  interface Start {
    /**
     * @param undo takes what reverts each step, so that a start that fails halfway leaves nothing
     */
    Imposed on(Cluster cluster, Consumer<Runnable> undo) throws IOException;
  }

  /** Measures what a condition has done, before it is healed. */
  interface Proof {
    Effect measure() throws IOException;
  }

  /**
   * What a condition has done.
   *
   * @param figures for the results, by name
   */
  record Effect(boolean isProven, String text, Map<String, Object> figures) {
    Effect(boolean isProven, String text) {
      this(isProven, text, Map.of());
    }
  }

  /** A condition that holds for these nodes. */
  record Imposed(List<Integer> nodes, Proof proof) {}

  /** The same with its healing. */
  record Begun(Injection injection, Proof proof) {}

  private final String name;
  private final Family family;
  private final String explanation;
  private final Supplier<Optional<String>> obstacle;
  private final Start start;

  Condition(
      String name,
      Family family,
      String explanation,
      Supplier<Optional<String>> obstacle,
      Start start) {
    this.name = name;
    this.family = family;
    this.explanation = explanation;
    this.obstacle = obstacle;
    this.start = start;
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public Family family() {
    return family;
  }

  @Override
  public String explanation() {
    return explanation;
  }

  @Override
  public Optional<String> unavailableReason(Environment here) {
    return obstacle.get();
  }

  @Override
  public Injection begin(Cluster cluster, RandomGenerator rng) {
    return impose(cluster).injection();
  }

  /** A condition that cannot start is missed, and its proof says why. */
  Begun impose(Cluster cluster) {
    List<Runnable> undo = new ArrayList<>();
    Runnable heal = () -> undo.forEach(Runnable::run);
    try {
      Imposed imposed = start.on(cluster, undo::add);
      return new Begun(Injected.nodes(explanation, imposed.nodes(), heal), imposed.proof());
    } catch (IOException | ClusterException | NetException e) {
      String why = String.valueOf(e.getMessage());
      return new Begun(Injected.missed(why, heal), () -> new Effect(false, why));
    }
  }
}
