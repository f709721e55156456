package dev.palisade.kv.server.eviction;

import dev.palisade.kv.server.config.FailureSettings;
import dev.palisade.proto.kv.EvictionState;
import dev.palisade.raft.Eviction;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.core.Effect.Outcome;
import dev.palisade.raft.core.Event.Caution;
import dev.palisade.raft.core.Event.MembershipRequested;
import dev.palisade.raft.replica.Replica;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BiConsumer;

/** The evictions that this node knows. They are part of the membership. Thread-safe. */
public final class Evictions {
  private final Replica<?> replica;
  private final boolean hasCommand;

  /** Of this node's latest calls of the fence command, by evicted node; none while a call runs. */
  private final Map<NodeId, Integer> exitCodes = new ConcurrentSkipListMap<>();

  Evictions(Replica<?> replica, FailureSettings settings) {
    this.replica = replica;
    hasCommand = !settings.fenceCommand().isEmpty();
  }

  /**
   * Requests a change that removes the node of this eviction. Without a fence command it records no
   * eviction, or a command that is set months later would stop the machine.
   */
  public void decide(
      MembershipRequested change, Eviction eviction, BiConsumer<Outcome, String> ended) {
    replica.change(hasCommand ? change.with(eviction) : change, ended);
  }

  /** Requests that this takes the place of {@code before}; refused if that has changed. */
  void replace(Eviction before, Eviction next, BiConsumer<Outcome, String> ended) {
    Membership now = replica.membership();
    if (now.evictions().contains(before)) {
      replica.change(
          new MembershipRequested(now, now.with(next), Caution.WAIT_FOR_MAJORITIES), ended);
    } else {
      ended.accept(Outcome.REFUSED, "the eviction has changed in the meantime");
    }
  }

  /** All of them, finished or not. */
  List<Eviction> all() {
    return replica.membership().evictions();
  }

  /** This node begins to call the fence command for that one. */
  void calls(NodeId node) {
    exitCodes.remove(node);
  }

  /** The call has ended. */
  void called(NodeId node, int exitCode) {
    exitCodes.put(node, exitCode);
  }

  /** For the status. Every principal may see that, so it has neither reasons nor output. */
  public List<EvictionState> states() {
    List<EvictionState> states = new ArrayList<>();
    for (Eviction each : all()) {
      NodeId caller = each.caller();
      EvictionState.Builder state =
          EvictionState.newBuilder()
              .setNode(each.node().value())
              .setCaller(caller == null ? 0 : caller.value())
              .setStopped(each.isStopped());
      Integer exitCode = exitCodes.get(each.node());
      states.add((exitCode == null ? state : state.setExitCode(exitCode)).build());
    }
    return states;
  }
}
