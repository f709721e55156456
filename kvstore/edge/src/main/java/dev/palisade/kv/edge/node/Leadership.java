package dev.palisade.kv.edge.node;

import dev.palisade.kv.edge.wire.WireErrors;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.NotLeaderDetail;
import dev.palisade.raft.MemberAddress;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.core.Effect.RoleChanged;
import dev.palisade.raft.core.Effect.RoleName;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The leader as this node knows it, and the error for clients that asked the wrong node. */
public final class Leadership {
  /** What this node knows, and since when. */
  public record View(RoleName role, long term, @Nullable NodeId leader, long sinceNanos) {}

  private volatile Map<NodeId, MemberAddress> addresses;

  private final long patienceNanos;

  private volatile View view;
  private volatile boolean isSuspected;
  private volatile BooleanSupplier isFounding = () -> false;

  /**
   * Begins without a leader.
   *
   * @param addresses of the members, as far as they are known
   * @param patienceNanos after this long without a leader, the node reports that there is no quorum
   */
  public Leadership(Map<NodeId, MemberAddress> addresses, long patienceNanos, long nowNanos) {
    this.addresses = addresses;
    this.patienceNanos = patienceNanos;
    view = new View(RoleName.FOLLOWER, 0, null, nowNanos);
  }

  /** The role, the term or the known leader changed. */
  public void changed(RoleChanged change, long nowNanos) {
    View before = view;
    boolean stillNone = before.leader() == null && change.leader() == null;
    view =
        new View(
            change.role(),
            change.term(),
            change.leader(),
            stillNone ? before.sinceNanos() : nowNanos);
  }

  /** While this holds, callers see no leader, and wait as during an election. */
  public void foundingWhile(BooleanSupplier condition) {
    isFounding = condition;
  }

  /** Whether this node's state has not reached the feature level at which the cluster serves. */
  public boolean isFounding() {
    return isFounding.getAsBoolean();
  }

  /** The members have these addresses from now on. */
  public void moved(Map<NodeId, MemberAddress> now) {
    addresses = now;
  }

  /** Sets whether the nodes observe a failure of this one; its answers then tell clients so. */
  public void suspected(boolean now) {
    isSuspected = now;
  }

  public boolean isSuspected() {
    return isSuspected;
  }

  /** The role, the term and the leader, as of one moment. */
  public View view() {
    return view;
  }

  /** Whether this node has known no leader for so long that it reports no quorum. */
  public boolean lacksQuorum(long nowNanos) {
    return lacksQuorum(view, nowNanos);
  }

  private boolean lacksQuorum(View now, long nowNanos) {
    return now.leader() == null && nowNanos - now.sinceNanos() > patienceNanos;
  }

  /** Whether this node leads. */
  public boolean isHere() {
    return view.role() == RoleName.LEADER && !isFounding();
  }

  /** When this node began to lead its term, in monotonic nanoseconds; empty if it does not lead. */
  public OptionalLong leadsSinceNanos() {
    View now = view;
    return now.role() == RoleName.LEADER ? OptionalLong.of(now.sinceNanos()) : OptionalLong.empty();
  }

  /** The term in which this node leads; 0 if it does not. */
  public long leadingTerm() {
    View now = view;
    return now.role() == RoleName.LEADER ? now.term() : 0;
  }

  /** Whether this node knows who leads. */
  public boolean isKnown() {
    return view.leader() != null && !isFounding();
  }

  /** The newest term that this node knows. */
  public long term() {
    return view.term();
  }

  /**
   * Like {@link #refusal}, but without the address of the leader: as far as this node has applied
   * the roles, the caller has no right to the operation. It can ask the other nodes that it knows.
   */
  public Error refusalWithoutLeader() {
    return WireErrors.notLeader(NotLeaderDetail.newBuilder().setTerm(view.term()).build());
  }

  /** Why this node cannot serve although it runs: another node leads, or there is no leader. */
  public Error refusal(long nowNanos) {
    View now = view;
    NodeId leader = now.leader();
    if (lacksQuorum(now, nowNanos)) {
      return WireErrors.noQuorum(
          "no leader for %,d ms: a majority of the nodes cannot be reached"
              .formatted((nowNanos - now.sinceNanos()) / 1_000_000),
          Error.Outcome.REFUSED);
    }
    NotLeaderDetail.Builder detail = NotLeaderDetail.newBuilder().setTerm(now.term());
    if (leader != null && !isFounding()) {
      MemberAddress address = addresses.get(leader);
      detail.setLeader(leader.value()).setLeaderEndpoint(address == null ? "" : address.client());
    }
    return WireErrors.notLeader(detail.build());
  }
}
