package dev.palisade.raft.detect;

import dev.palisade.raft.NodeId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A failure as the reports of one moment show it. It becomes a {@link Verdict} if it lasts. */
record Finding(
    Verdict.Kind kind,
    NodeId node,
    @Nullable NodeId to,
    String evidence,
    List<NodeId> observers,
    Urgency urgency) {
  /** For how long it must last. */
  enum Urgency {
    /** As long as its kind requires. */
    USUAL,
    /** A window less, because a second sign confirms it. */
    EARLY,
    /** One moment is enough. */
    AT_ONCE
  }

  /** The same with more evidence. */
  Finding and(String more) {
    return new Finding(kind, node, to, evidence + "; " + more, observers, urgency);
  }
}
