package dev.palisade.kv.server.bootstrap;

import static dev.palisade.raft.jobs.Job.OnFailure.REPORT;

import dev.palisade.kv.admin.HealthCheck;
import dev.palisade.kv.edge.audit.AuditTrail;
import dev.palisade.kv.etcd.cluster.MemberIds;
import dev.palisade.kv.server.config.ServerConfig;
import dev.palisade.kv.server.port.EdgeTimer;
import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.raft.MemberAddress;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.core.NamedMembers;
import dev.palisade.raft.jobs.Job;
import dev.palisade.raft.log.format.MembershipCodec;
import dev.palisade.raft.replica.Replica;
import dev.palisade.raft.replica.bootstrap.Charter;
import dev.palisade.raft.runtime.RaftNode;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Announces this node to its peers, and while it leads, requests what {@link NamedMembers} plans.
 * Thread-safe.
 */
public final class MemberUpkeep {
  public static final Job JOB = Job.periodic("members", 100, REPORT).on(EdgeTimer.THREAD);

  private final long clusterId;
  private final MemberAddress own;
  private final RaftNode<?> node;

  private final @Nullable Replacements replacements;
  private final FormerCluster former;

  public MemberUpkeep(ServerConfig config, RaftNode<?> node, AuditTrail audit) {
    replacements = config.cluster().replacesLost() ? new Replacements(node, audit) : null;
    former = new FormerCluster(config.data());
    if (config.cluster().charter() instanceof Charter charter && !charter.hasData()) {
      node.onOtherCluster(former::calledBy);
    }
    this.node = node;
    clusterId = config.clusterId();
    own = config.own().address();
    node.announcements().announce(own);
  }

  /** A change that is refused is planned again. */
  public void look() {
    Replica<?> replica = node.replica();
    var change =
        NamedMembers.next(
            replica.status(), replica.membership(), node.announcements().takeAddresses());
    if (change != null) {
      replica.change(change, (_, _) -> {});
    }
    if (replacements != null) {
      replacements.look();
    }
  }

  /** What health says about the members. One thread at a time calls it. */
  public List<HealthCheck> checks() {
    return Stream.concat(
            former.check(node.replica().membership().members().size() == 1).stream(),
            Stream.ofNullable(replacements).flatMap(each -> each.check().stream()))
        .toList();
  }

  /**
   * The members in this state. A joint configuration that is committed always ends in its new
   * voters.
   */
  public Membership appliedIn(KvStateMachine state) {
    byte[] payload = state.membership();
    return payload == null
        ? node.replica().membership()
        : MembershipCodec.decode(ByteBuffer.wrap(payload)).left();
  }

  /** Whether this state has the name and the client URLs of this node, if it has any. */
  public boolean isPublishedIn(KvStateMachine state) {
    return own.profile() == null
        || (state.membership() != null
            && NamedMembers.isPublished(appliedIn(state), node.replica().self(), own));
  }

  /** The id under which etcd's clients see this node, also before and after it is a member. */
  public long memberId() {
    NodeId self = node.replica().self();
    MemberAddress address = node.replica().membership().addresses().getOrDefault(self, own);
    return MemberIds.of(clusterId, self, address.profile() != null);
  }
}
