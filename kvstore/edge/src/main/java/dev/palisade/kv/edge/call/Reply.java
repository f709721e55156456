package dev.palisade.kv.edge.call;

import dev.palisade.kv.access.Proof;
import dev.palisade.kv.edge.admission.Connection;
import dev.palisade.kv.edge.admission.WorkClass;
import dev.palisade.kv.state.StateView;
import dev.palisade.kv.state.keys.Deferral;
import dev.palisade.kv.state.keys.PairSource;
import dev.palisade.proto.kv.Result;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.Origin;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Where the results of a caller's operations go. Thread-safe; never blocks, never throws. */
public interface Reply {
  /**
   * How a follower wants the command of a forwarded operation in the log, where it looks for it.
   *
   * @param term the only one in which it may be appended
   * @param allowsLongAnswer whether the follower has room for an answer that is not short
   * @param inlineBytes of the follower's caller
   */
  record OfFollower(
      NodeId node, Origin origin, long term, boolean allowsLongAnswer, int inlineBytes) {}

  /** A caller that reads the pairs of a long answer from a view. */
  interface InPieces {
    /** See {@link Deferral}. */
    int inlineBytes();

    /** Whether another such answer may begin. */
    boolean hasRoom(boolean isOfWrite);

    /** The result that follows has left these pairs out. The caller closes the view. */
    void attach(StateView view, List<PairSource> sources);
  }

  /** Null if the caller needs each answer in one result. */
  default @Nullable InPieces inPieces() {
    return null;
  }

  /** Learns what the pieces of an answer have taken. */
  interface PiecesRead {
    void took(long bytes, long rows);
  }

  /** Tells this once the pieces of the next result are over; at once if it has none. */
  default void afterPieces(PiecesRead observer) {
    observer.took(0, 0);
  }

  /** Beyond this size, the client reads its answer in pieces, here or at its follower. */
  default int inlineBytes() {
    OfFollower follower = ofFollower();
    InPieces own = inPieces();
    return follower != null
        ? follower.inlineBytes()
        : own != null ? own.inlineBytes() : Deferral.NEVER;
  }

  /**
   * Whether a result for this caller may be created now. If not, the caller must read earlier ones
   * first.
   *
   * @param isSmall whether the result is known to be short
   */
  boolean hasRoom(boolean isSmall);

  /** The same for this class. A client must not lose its leases because it reads large answers. */
  default boolean hasRoom(WorkClass kind, boolean isSmall) {
    return kind.isUrgent() || hasRoom(isSmall);
  }

  /** The connection of the caller. */
  Connection connection();

  /** What the caller has shown to prove who it is. */
  Proof proof();

  /** Whether observers count its operations; not those with which the cluster looks at itself. */
  default boolean isTraffic() {
    return true;
  }

  /** Whether the caller finds the leader itself, and wants NOT_LEADER from every other node. */
  default boolean wantsRedirect() {
    return false;
  }

  /** Whether the caller waits, or wants a refusal. */
  default Patience patience() {
    return Patience.NONE;
  }

  /** Null unless the caller is a follower, which forwards one operation of its own client. */
  default @Nullable OfFollower ofFollower() {
    return null;
  }

  /** Null unless this gets the result of one mutation, which must keep its place in a batch. */
  default BatchOrder.@Nullable Place place() {
    return null;
  }

  /** Whether the caller has gone: nobody gets further results. */
  boolean isOver();

  /** Receives the result of one operation. */
  void add(Result result);
}
