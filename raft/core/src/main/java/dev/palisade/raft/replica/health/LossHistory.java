package dev.palisade.raft.replica.health;

import dev.palisade.raft.MemberProfile;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * How often each member has got a new id within the last hour. Every node counts, so the next
 * leader knows too. Not thread-safe.
 */
public final class LossHistory {
  private static final long HOUR_NANOS = 3_600_000_000_000L;

  /** The member with this name has gone on under another id. */
  public record Loss(String name, NodeId successor, long atNanos) {}

  private final List<Loss> losses = new ArrayList<>();
  private TreeMap<String, NodeId> ids = new TreeMap<>();

  /** A node that does not vote yet replays old configurations, which are no news. */
  void observe(NodeId self, Membership now, long nowNanos) {
    TreeMap<String, NodeId> next = new TreeMap<>();
    for (List<NodeId> kind : List.of(now.voters(), now.learners())) {
      for (NodeId member : kind) {
        if (now.isVoter(self)
            && now.profileOf(member) instanceof MemberProfile profile
            && !profile.name().isEmpty()) {
          next.put(profile.name(), member);
        }
      }
    }
    next.forEach(
        (name, id) -> {
          if (id.compareTo(ids.getOrDefault(name, id)) > 0) {
            losses.add(new Loss(name, id, nowNanos));
          }
        });
    ids = next;
    losses.removeIf(each -> nowNanos - each.atNanos() > HOUR_NANOS);
  }

  /** The oldest first. */
  public List<Loss> recent() {
    return List.copyOf(losses);
  }

  public long countOf(String name) {
    return losses.stream().filter(each -> each.name().equals(name)).count();
  }
}
