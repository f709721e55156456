package dev.palisade.raft.detect;

import dev.palisade.raft.NodeId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A failure that the nodes observe together.
 *
 * @param node that fails; for a {@link Kind#LINK}, the one whose messages do not arrive as they
 *     should
 * @param to for a link, the node that should get them; otherwise null
 * @param evidence what was observed, with its figures
 * @param observers who observed it, ascending
 * @param sinceNanos when it was found, by the monotonic clock of the node that says so
 */
public record Verdict(
    Kind kind,
    NodeId node,
    @Nullable NodeId to,
    String evidence,
    List<NodeId> observers,
    long sinceNanos) {
  /** What fails. */
  public enum Kind {
    /** No other node hears it: it is down, frozen or cut off. */
    DOWN(
        "is silent",
        "see whether its process runs, what its log says, and whether its network works"),
    /** Most of its links lose or delay messages, and those of the others do not. */
    NETWORK("has a bad network", "check its network"),
    /** Messages between two nodes are lost or late in one direction. */
    LINK("has a bad link", "check the network between them"),
    /** Its disk is much slower than usual, and than those of the others. */
    DISK("has a slow disk", "check its disk, and what else uses it"),
    /** Its threads run too late: its machine is overloaded, or the process is paused often. */
    PROCESS("runs too slowly", "check what else uses the processor of its machine"),
    /** Its state machine is much slower than usual, and than those of the others. */
    APPLY("applies entries too slowly", "check its disk and its processor"),
    /** It answers heartbeats, but acknowledges no entries. */
    WORK("answers, but does no work", "look at its log, and restart it"),
    /** It acknowledges entries much later than usual, and than the other followers. */
    REPLICATION("replicates too slowly", "check the bandwidth between it and the leader"),
    /** Raft works on it, but its canary gets no answer. */
    CANARY("does not serve clients", "look at its log and its /livez page, and restart it"),
    /** Its clock differs from those of a majority. */
    CLOCK("has a wrong clock", "check its time synchronisation");

    private final String says;
    private final String remedy;

    Kind(String says, String remedy) {
      this.says = says;
      this.remedy = remedy;
    }

    /** The predicate of a sentence about the node. */
    public String says() {
      return says;
    }
  }

  /** Whether it concerns this node, as a culprit or as one end of a link. */
  public boolean concerns(NodeId other) {
    return node.equals(other) || other.equals(to);
  }

  /** One sentence, for example {@code n2 has a slow disk: …}. */
  public String sentence() {
    return to == null
        ? "%s %s: %s".formatted(node, kind.says(), evidence)
        : "%s %s to %s: %s".formatted(node, kind.says(), to, evidence);
  }

  /** The sentence, and what an operator should do. */
  public String advice() {
    return sentence() + "; " + kind.remedy;
  }
}
