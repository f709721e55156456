package dev.palisade.client;

import dev.palisade.proto.kv.BackupState;
import dev.palisade.proto.kv.RehearsalState;
import dev.palisade.proto.kv.StatusResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Collectors;

/** The status that a node in any role reports. Immutable. */
public final class NodeStatus {
  private final StatusResponse response;

  NodeStatus(StatusResponse response) {
    this.response = response;
  }

  /** The answer of the node, as the gRPC API defines it. */
  public StatusResponse message() {
    return response;
  }

  public int node() {
    return response.getNode();
  }

  public long clusterId() {
    return response.getClusterId();
  }

  /** "follower", "pre-candidate", "candidate" or "leader". */
  public String role() {
    return response.getRole();
  }

  public boolean leads() {
    return response.getRole().equals("leader");
  }

  public long term() {
    return response.getTerm();
  }

  /** The leader that this node knows; 0 for none. */
  public int leader() {
    return response.getLeader();
  }

  public long lastIndex() {
    return response.getLastIndex();
  }

  public long durableIndex() {
    return response.getDurableIndex();
  }

  public long commitIndex() {
    return response.getCommitIndex();
  }

  public long appliedIndex() {
    return response.getAppliedIndex();
  }

  public long revision() {
    return response.getRevision();
  }

  public long compactedRevision() {
    return response.getCompactedRevision();
  }

  /** The newest timestamp in the state. */
  public Hlc hlc() {
    return new Hlc(response.getHlc());
  }

  /** What the nodes observe of each other, as far as this node knows. */
  public ObservedHealth observed() {
    return ObservedHealth.of(response.getObserved());
  }

  /** The members that this node reaches, and how busy its machine is. */
  public Surroundings surroundings() {
    return Surroundings.of(response.getObserved());
  }

  /**
   * The continuous backup, as this node last saw it.
   *
   * @param restorable the newest moment that it can restore; empty if the node knows none
   * @param age the time since then; without one, since the node started
   * @param problem why the node cannot use the target; empty if it can
   */
  public record Backup(Optional<Hlc> restorable, Duration age, String problem) {}

  /** Empty if the node has no continuous backup. */
  public Optional<Backup> backup() {
    if (!response.hasBackup()) {
      return Optional.empty();
    }
    BackupState state = response.getBackup();
    Optional<Hlc> moment =
        Optional.of(new Hlc(state.getRestorableHlc())).filter(hlc -> hlc.bits() != 0);
    return Optional.of(
        new Backup(moment, Duration.ofMillis(state.getAgeMillis()), state.getProblem()));
  }

  /**
   * What the checks of the continuous backup have found, as far as this node knows.
   *
   * @param restorableFrom every moment from it to {@link Backup#restorable} was checked; empty if
   *     the node has checked none
   * @param warnings sentences about a backup that goes on, but needs attention
   * @param repairs how often the node has replaced what the target lost or spoiled, since it
   *     started
   */
  public record BackupChecks(Optional<Hlc> restorableFrom, List<String> warnings, long repairs) {}

  /** Without findings if the node has no continuous backup. */
  public BackupChecks backupChecks() {
    BackupState state = response.getBackup();
    return new BackupChecks(
        Optional.of(new Hlc(state.getRestorableFromHlc())).filter(hlc -> hlc.bits() != 0),
        List.copyOf(state.getWarningsList()),
        state.getRepairs());
  }

  /**
   * How the cluster's test restores of its continuous backup fare.
   *
   * @param index of the entry that the last successful one restored; 0 if the node knows of none
   * @param age the time since it ended; without one, for how long none is known
   * @param took how long it took
   * @param problem a sentence if the last one failed, or one is overdue; otherwise empty
   */
  public record Rehearsal(long index, Duration age, Duration took, String problem) {}

  /** Empty if the node does not rehearse. */
  public Optional<Rehearsal> rehearsal() {
    if (!response.getBackup().hasRehearsal()) {
      return Optional.empty();
    }
    RehearsalState state = response.getBackup().getRehearsal();
    return Optional.of(
        new Rehearsal(
            state.getIndex(),
            Duration.ofMillis(state.getAgeMillis()),
            Duration.ofMillis(state.getTookMillis()),
            state.getProblem()));
  }

  /** How much of what the node needs is used; without saturations in its first seconds. */
  public Headroom headroom() {
    return new Headroom(
        response.getHeadroom().getSaturationsList().stream()
            .map(
                each ->
                    new Headroom.Saturation(
                        each.getResource(), each.getUsed(), each.getFullInSeconds()))
            .collect(Collectors.toUnmodifiableList()),
        response.getHeadroom().getServing());
  }

  /** How much of each limit is used; empty in the first seconds. */
  public List<LimitUse> limits() {
    return response.getHeadroom().getLimitsList().stream()
        .map(
            each -> new LimitUse(each.getName(), each.getUsed(), each.getLimit(), each.getAdvice()))
        .collect(Collectors.toUnmodifiableList());
  }

  public List<Member> members() {
    return members(response.getMembersList());
  }

  /** The name of a member; empty unless it has URLs as in etcd, and has run. */
  public Optional<String> nameOf(int node) {
    return response.getMembersList().stream()
        .filter(member -> member.getNode() == node)
        .map(dev.palisade.proto.kv.Member::getName)
        .filter(name -> !name.isEmpty())
        .findFirst();
  }

  /**
   * How many percent of a snapshot this leader has sent to a node; empty unless that is fetching
   * one.
   */
  public OptionalInt snapshotPercentOf(int node) {
    return response.getPeersList().stream()
        .filter(peer -> peer.getNode() == node && peer.getSnapshotBytes() > 0)
        .mapToInt(peer -> (int) (100 * peer.getSentSnapshotBytes() / peer.getSnapshotBytes()))
        .findFirst();
  }

  static List<Member> members(List<dev.palisade.proto.kv.Member> members) {
    return members.stream()
        .map(
            member ->
                new Member(
                    member.getNode(),
                    member.getPeerEndpoint(),
                    member.getClientEndpoint(),
                    member.getVoter()))
        .collect(Collectors.toUnmodifiableList());
  }

  /** Whether a membership change is in progress, so that decisions need two majorities. */
  public boolean joint() {
    return response.getJoint();
  }

  /** Ids of nodes that were removed; they are never used again. */
  public List<Integer> retired() {
    return List.copyOf(response.getRetiredList());
  }

  /** The latest evictions for which there was a fence command to call. */
  public List<Eviction> evictions() {
    return response.getEvictionsList().stream()
        .map(
            each ->
                new Eviction(
                    each.getNode(),
                    each.getCaller(),
                    each.getStopped(),
                    each.hasExitCode() ? OptionalInt.of(each.getExitCode()) : OptionalInt.empty()))
        .collect(Collectors.toUnmodifiableList());
  }

  /**
   * Whether the node has lost data to disk damage and is fetching it from the other nodes.
   * Meanwhile it serves no stale reads.
   */
  public boolean repairing() {
    return response.getRepairing();
  }

  /** The feature level of the cluster, as this node knows it. */
  public int featureLevel() {
    return response.getFeatureLevel();
  }

  /** The highest feature level that this node's program supports. */
  public int supportedFeatureLevel() {
    return response.getSupportedFeatureLevel();
  }

  /**
   * The result of the last comparison of the members' states; empty unless this node leads and has
   * made one.
   */
  public Optional<ComparedStates> compared() {
    dev.palisade.proto.kv.ComparedStates found = response.getCompared();
    return response.hasCompared()
        ? Optional.of(
            new ComparedStates(
                found.getIndex(),
                List.copyOf(found.getEqualList()),
                List.copyOf(found.getDifferentList()),
                List.copyOf(found.getUnknownList())))
        : Optional.empty();
  }

  /** The progress of the other members; empty unless this node leads. */
  public List<PeerProgress> peers() {
    return response.getPeersList().stream()
        .map(
            peer ->
                new PeerProgress(
                    peer.getNode(), peer.getState(), peer.getMatchIndex(), peer.getNextIndex()))
        .collect(Collectors.toUnmodifiableList());
  }

  /** Where the node serves metrics and health over HTTP, as host:port; empty if it does not. */
  public Optional<String> adminEndpoint() {
    String endpoint = response.getAdminEndpoint();
    return endpoint.isEmpty() ? Optional.empty() : Optional.of(endpoint);
  }

  /** Whether the port that answered also serves {@code /metrics}. */
  public boolean servesMetrics() {
    return response.getServesMetrics();
  }

  /** Whether the node can serve clients, check by check; a node is ready if all have passed. */
  public List<Check> checks() {
    return response.getChecksList().stream()
        .map(check -> new Check(check.getName(), check.getPassed(), check.getDetail()))
        .collect(Collectors.toUnmodifiableList());
  }

  /** The version of the program. */
  public String version() {
    return response.getVersion();
  }

  public Duration uptime() {
    return Duration.ofMillis(response.getUptimeMillis());
  }

  /** The state hash at the applied index, 16 bytes. */
  public Bytes stateHash() {
    return Bytes.of(response.getStateHash());
  }

  @Override
  public String toString() {
    return "node " + node() + ", " + role() + " in term " + term() + ", applied " + appliedIndex();
  }

  /**
   * A member of the cluster.
   *
   * @param peerEndpoint host:port for peers
   * @param clientEndpoint host:port for clients
   * @param voter whether it votes; a learner only receives the log
   */
  public record Member(int node, String peerEndpoint, String clientEndpoint, boolean voter) {}

  /**
   * How far the eviction of a node has come.
   *
   * @param caller the node that calls the fence command; 0 until a leader has taken that on
   * @param stopped whether the fence command has succeeded
   * @param exitCode of the latest call by the node that reports this; empty if it has made none, or
   *     while one runs
   */
  public record Eviction(int node, int caller, boolean stopped, OptionalInt exitCode) {}

  /**
   * One condition for a node to be ready.
   *
   * @param detail what is wrong, or details of what works
   */
  public record Check(String name, boolean passed, String detail) {}

  /**
   * Which members have the same state after an entry, by their ids.
   *
   * @param index the index of the entry
   * @param equal members whose state is that of a majority
   * @param different members with another state; if no majority agrees, all that reported, unless
   *     they have the same state
   * @param unknown all other members: they did not report in time, or too few did
   */
  public record ComparedStates(
      long index, List<Integer> equal, List<Integer> different, List<Integer> unknown) {}

  /**
   * The progress of a peer.
   *
   * @param state "probe", "replicate" or "snapshotting"
   */
  public record PeerProgress(int node, String state, long matchIndex, long nextIndex) {}
}
