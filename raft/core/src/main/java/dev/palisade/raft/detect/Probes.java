package dev.palisade.raft.detect;

import dev.palisade.raft.NodeId;
import dev.palisade.raft.detect.SwimMessage.State;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * Runs {@link Swim} among all members. Its messages leave with the next beats, so they wake nobody
 * within a group. Not thread-safe.
 */
final class Probes {
  /** Each hop waits up to 200 ms for a beat, and a probe through a helper has four hops. */
  private static final Swim.Settings SETTINGS =
      new Swim.Settings(2_400_000_000L, 1_000_000_000L, 3, true);

  private final NodeId self;
  private final Swim swim;
  private List<NodeId> members = List.of();
  private TreeMap<NodeId, List<SwimMessage>> waiting = new TreeMap<>();

  Probes(NodeId self, long seed) {
    this.self = self;
    swim = new Swim(self, SETTINGS, seed);
  }

  void tick(List<NodeId> now, long nowNanos) {
    if (!members.equals(now)) {
      members = List.copyOf(now);
      swim.keepOnly(members);
    }
    send(swim.tick(nowNanos));
  }

  void received(NodeId from, List<SwimMessage> messages, long nowNanos) {
    if (members.contains(from)) {
      messages.forEach(message -> send(swim.received(from, message, nowNanos)));
      if (!waiting.containsKey(from)) {
        send(swim.heard(from));
      }
    }
  }

  /** The messages since the last call, by receiver. */
  TreeMap<NodeId, List<SwimMessage>> take() {
    TreeMap<NodeId, List<SwimMessage>> taken = waiting;
    waiting = new TreeMap<>();
    return taken;
  }

  List<Reach> reach() {
    return swim.reach();
  }

  /** The dead members beyond this group; within it, beats show them sooner. */
  List<Finding> deadOutside(List<NodeId> group) {
    String evidence = "it answers no probe, directly or through others";
    return reach().stream()
        .filter(each -> each.state() == State.DEAD && !group.contains(each.node()))
        .map(
            each ->
                new Finding(
                    Verdict.Kind.DOWN,
                    each.node(),
                    null,
                    evidence,
                    List.of(self),
                    Finding.Urgency.AT_ONCE))
        .toList();
  }

  private void send(List<Swim.Outgoing> messages) {
    for (Swim.Outgoing each : messages) {
      List<SwimMessage> queue = waiting.computeIfAbsent(each.to(), _ -> new ArrayList<>());
      if (queue.size() < Beat.MOST_PROBES) {
        queue.add(each.message());
      }
    }
  }
}
