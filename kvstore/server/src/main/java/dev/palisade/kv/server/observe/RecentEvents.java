package dev.palisade.kv.server.observe;

import dev.palisade.proto.kv.AnomalyEvent;
import dev.palisade.proto.kv.NodeEvent;
import dev.palisade.proto.kv.NodeEvent.EventCase;
import dev.palisade.proto.kv.RoleEvent;
import dev.palisade.proto.kv.VerdictEvent;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.core.Effect.RoleChanged;
import dev.palisade.raft.core.Effect.RoleName;
import dev.palisade.raft.detect.Series.Anomaly;
import dev.palisade.raft.detect.Verdict;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;

/**
 * What happened on this node lately, in memory, for people who look for a fault. It keeps the
 * newest events of each kind, so that many of one kind do not displace the others. It outlives a
 * node that restarts within its process. Thread-safe.
 */
public final class RecentEvents {
  private static final int MOST_OF_KIND = 300;

  private final Map<EventCase, ArrayDeque<NodeEvent>> byKind = new EnumMap<>(EventCase.class);
  private final Consumer<NodeEvent> also;
  private long last;

  /**
   * @param also gets each event, too; must not block
   */
  public RecentEvents(Consumer<NodeEvent> also) {
    this.also = also;
  }

  /** Gives the event a number and the time. */
  void add(NodeEvent.Builder event) {
    also.accept(keep(event));
  }

  private synchronized NodeEvent keep(NodeEvent.Builder event) {
    ArrayDeque<NodeEvent> kept =
        byKind.computeIfAbsent(event.getEventCase(), _ -> new ArrayDeque<>());
    if (kept.size() == MOST_OF_KIND) {
      kept.removeFirst();
    }
    NodeEvent complete = event.setNumber(++last).setAtMillis(System.currentTimeMillis()).build();
    kept.addLast(complete);
    return complete;
  }

  void add(RoleChanged change) {
    NodeId leader = change.leader();
    add(
        NodeEvent.newBuilder()
            .setRole(
                RoleEvent.newBuilder()
                    .setTerm(change.term())
                    .setRole(nameOf(change.role()))
                    .setLeader(leader == null ? 0 : leader.value())));
  }

  /** The nodes began to observe a failure, or ceased to. */
  void add(Verdict verdict, boolean isOver) {
    NodeId to = verdict.to();
    add(
        NodeEvent.newBuilder()
            .setVerdict(
                VerdictEvent.newBuilder()
                    .setKind(verdict.kind().name().toLowerCase(Locale.ROOT))
                    .setNode(verdict.node().value())
                    .setTo(to == null ? 0 : to.value())
                    .setSentence(verdict.sentence())
                    .setEnded(isOver)));
  }

  void add(Anomaly anomaly) {
    add(
        NodeEvent.newBuilder()
            .setAnomaly(
                AnomalyEvent.newBuilder()
                    .setSeries(anomaly.series())
                    .setUnit(anomaly.unit())
                    .setValue(anomaly.value())
                    .setBaseline(anomaly.baseline())
                    .setDeviation(anomaly.deviation())
                    .setEnded(anomaly.hasEnded())));
  }

  /** The kept events after this number, by number; all if it is higher than the last one. */
  public synchronized List<NodeEvent> after(long number) {
    long from = number > last ? 0 : number;
    List<NodeEvent> found = new ArrayList<>();
    if (from < last) {
      for (ArrayDeque<NodeEvent> kept : byKind.values()) {
        kept.stream().filter(event -> event.getNumber() > from).forEach(found::add);
      }
      found.sort(Comparator.comparingLong(NodeEvent::getNumber));
    }
    return found;
  }

  public static String nameOf(RoleName role) {
    return switch (role) {
      case FOLLOWER -> "follower";
      case PRE_CANDIDATE -> "pre-candidate";
      case CANDIDATE -> "candidate";
      case LEADER -> "leader";
    };
  }
}
