package dev.palisade.raft.transport;

import com.google.protobuf.ByteString;
import dev.palisade.proto.raft.ClusterCharter;
import dev.palisade.proto.raft.FoundingNode;
import dev.palisade.proto.raft.NodeDescription;
import dev.palisade.proto.raft.RunningNode;
import dev.palisade.proto.raft.StoredIdentity;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.Roster;
import dev.palisade.raft.log.format.BadRecordException;
import dev.palisade.raft.log.format.MembershipCodec;
import dev.palisade.raft.replica.bootstrap.Answer;
import dev.palisade.raft.replica.bootstrap.Charter;
import dev.palisade.raft.replica.bootstrap.Identity;
import dev.palisade.raft.replica.bootstrap.PeerState;
import dev.palisade.raft.replica.bootstrap.Sender;
import java.io.IOException;
import java.util.TreeMap;

/**
 * Converts what a bootstrap sends and stores. Decoding throws {@link IllegalArgumentException} for
 * anything invalid.
 */
public final class BootstrapCodec {
  /** Leaves room for further ballots. */
  private static final long MOST_BALLOT = 1L << 62;

  private BootstrapCodec() {}

  public static byte[] bytesOf(PeerState.Founding vote) {
    return encodeVote(vote).toByteArray();
  }

  public static byte[] bytesOf(Identity identity) {
    StoredIdentity.Builder stored =
        StoredIdentity.newBuilder()
            .setClusterId(identity.clusterId())
            .setNode(identity.self().value())
            .setMembers(encodeMembers(identity.initial()));
    if (identity.charter() != null) {
      stored.setCharter(encodeCharter(identity.charter()));
    }
    return stored.build().toByteArray();
  }

  public static PeerState.Founding voteOf(byte[] bytes) throws IOException {
    return vote(FoundingNode.parseFrom(bytes));
  }

  public static Identity identityOf(byte[] bytes) throws IOException {
    StoredIdentity stored = StoredIdentity.parseFrom(bytes);
    return new Identity(
        clusterId(stored.getClusterId()),
        new NodeId(stored.getNode()),
        members(stored.getMembers()),
        stored.hasCharter() ? charter(stored.getCharter()) : null);
  }

  static NodeDescription encode(Answer answer) {
    NodeDescription.Builder description =
        NodeDescription.newBuilder().setSupportedLevel(answer.supportedLevel());
    if (answer.sender() instanceof Sender.Named(var addresses, var id)) {
      description.addAllSenderAddresses(addresses).setSenderId(id == null ? 0 : id.value());
    }
    PeerState state = answer.state();
    switch (state) {
      case PeerState.Preparing(var hasData) ->
          description.getPreparingBuilder().setHasData(hasData);
      case PeerState.Founding vote -> description.setFounding(encodeVote(vote));
      case PeerState.Running(var clusterId, var charter, var members, var haveRun, var grants) -> {
        RunningNode.Builder running =
            description
                .getRunningBuilder()
                .setClusterId(clusterId)
                .setMembers(encodeMembers(members));
        haveRun.forEach(node -> running.addHaveRun(node.value()));
        grants.forEach((nonce, node) -> running.putGrants(nonce, node.value()));
        if (charter != null) {
          running.setCharter(encodeCharter(charter));
        }
      }
      case PeerState.Foreign _, PeerState.Misdirected _, PeerState.Silent _ ->
          throw new IllegalStateException("no node describes itself as " + state);
    }
    return description.build();
  }

  /** Only a program below the baseline names no sender. */
  static Answer decode(NodeDescription description) {
    if (description.getSenderAddressesCount() == 0) {
      return Answer.failure(PeerState.Foreign.TOO_OLD);
    }
    int id = description.getSenderId();
    return new Answer(
        state(description),
        new Sender.Named(description.getSenderAddressesList(), id == 0 ? null : new NodeId(id)),
        RosterCodec.supportedLevel(description.getSupportedLevel()));
  }

  private static PeerState state(NodeDescription description) {
    return switch (description.getPhaseCase()) {
      case PREPARING -> new PeerState.Preparing(description.getPreparing().getHasData());
      case FOUNDING -> vote(description.getFounding());
      case RUNNING -> running(description.getRunning());
      case PHASE_NOT_SET -> throw new IllegalArgumentException("a description of an unknown kind");
    };
  }

  private static PeerState running(RunningNode node) {
    if (node.getHaveRunCount() > Roster.MOST_NODES) {
      throw new IllegalArgumentException("a roster of " + node.getHaveRunCount() + " nodes");
    }
    if (node.getGrantsCount() > Membership.MOST_MEMBERS) {
      throw new IllegalArgumentException("ids for " + node.getGrantsCount() + " applicants");
    }
    TreeMap<Long, NodeId> grants = new TreeMap<>();
    node.getGrantsMap().forEach((nonce, id) -> grants.put(nonce, new NodeId(id)));
    return new PeerState.Running(
        clusterId(node.getClusterId()),
        node.hasCharter() ? charter(node.getCharter()) : null,
        members(node.getMembers()),
        node.getHaveRunList().stream().map(NodeId::new).toList(),
        grants);
  }

  private static FoundingNode encodeVote(PeerState.Founding vote) {
    return FoundingNode.newBuilder()
        .setCharter(encodeCharter(vote.charter()))
        .setNode(vote.node().value())
        .setPromised(vote.promised())
        .setAccepted(vote.accepted())
        .setClusterId(vote.clusterId())
        .build();
  }

  private static PeerState.Founding vote(FoundingNode node) {
    long promised = node.getPromised();
    long accepted = node.getAccepted();
    if (accepted < 0 || accepted > promised || promised > MOST_BALLOT) {
      throw new IllegalArgumentException(
          "a vote for ballot %d with a promise of %d".formatted(accepted, promised));
    }
    return new PeerState.Founding(
        charter(node.getCharter()),
        new NodeId(node.getNode()),
        promised,
        accepted,
        accepted == 0 ? 0 : clusterId(node.getClusterId()));
  }

  private static ClusterCharter encodeCharter(Charter charter) {
    return ClusterCharter.newBuilder()
        .setMembers(encodeMembers(charter.members()))
        .setToken(charter.token())
        .setFingerprint(charter.fingerprint())
        .build();
  }

  private static Charter charter(ClusterCharter charter) {
    return new Charter(members(charter.getMembers()), charter.getToken(), charter.getFingerprint());
  }

  private static ByteString encodeMembers(Membership members) {
    return ByteString.copyFrom(MembershipCodec.encode(members));
  }

  private static Membership members(ByteString payload) {
    try {
      return MembershipCodec.decode(payload.asReadOnlyByteBuffer());
    } catch (BadRecordException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  private static long clusterId(long id) {
    if (id < 1) {
      throw new IllegalArgumentException("the cluster id " + id + " is not positive");
    }
    return id;
  }
}
