package dev.palisade.kv.etcd.cluster;

import dev.palisade.kv.edge.admission.Space;
import dev.palisade.kv.edge.admission.StateBudget;
import dev.palisade.kv.etcd.call.EtcdCall;
import dev.palisade.kv.etcd.call.EtcdErrors;
import dev.palisade.kv.etcd.call.EtcdNode;
import dev.palisade.proto.etcd.AlarmAction;
import dev.palisade.proto.etcd.AlarmMember;
import dev.palisade.proto.etcd.AlarmRequest;
import dev.palisade.proto.etcd.AlarmResponse;
import dev.palisade.proto.etcd.AlarmType;
import dev.palisade.proto.etcd.DefragmentRequest;
import dev.palisade.proto.etcd.DefragmentResponse;
import dev.palisade.proto.etcd.DowngradeInfo;
import dev.palisade.proto.etcd.DowngradeRequest;
import dev.palisade.proto.etcd.DowngradeResponse;
import dev.palisade.proto.etcd.HashKVRequest;
import dev.palisade.proto.etcd.HashKVResponse;
import dev.palisade.proto.etcd.HashRequest;
import dev.palisade.proto.etcd.HashResponse;
import dev.palisade.proto.etcd.MaintenanceGrpc;
import dev.palisade.proto.etcd.MoveLeaderRequest;
import dev.palisade.proto.etcd.MoveLeaderResponse;
import dev.palisade.proto.etcd.SnapshotRequest;
import dev.palisade.proto.etcd.SnapshotResponse;
import dev.palisade.proto.etcd.StatusRequest;
import dev.palisade.proto.etcd.StatusResponse;
import dev.palisade.proto.forward.OperatorRequest;
import dev.palisade.proto.kv.TransferLeadershipRequest;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.replica.Replica;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.function.Consumer;

/** etcd's service Maintenance. All calls but MoveLeader are about the node that gets them. */
public final class EtcdMaintenance extends MaintenanceGrpc.MaintenanceImplBase {
  private final EtcdNode node;
  private final Replica<?> replica;
  private final Storage storage;

  /**
   * The state on the disk.
   *
   * @param reclaim frees all dead data, and then runs its argument in a turn that serves clients
   * @param backup sends a backup to a caller
   */
  public record Storage(
      Consumer<Runnable> reclaim, Consumer<StreamObserver<SnapshotResponse>> backup) {}

  public EtcdMaintenance(EtcdNode node, Replica<?> replica, Storage storage) {
    this.node = node;
    this.replica = replica;
    this.storage = storage;
  }

  /** Whether this node, as a leader, refuses new data. */
  static boolean isFull(EtcdNode node) {
    return node.edge().space().level().isFull();
  }

  /** Whether this node shows etcd's alarm NOSPACE. */
  public static boolean hasAlarm(EtcdNode node) {
    return isFull(node) || (node.isStrict() && node.edge().space().hasRefused());
  }

  @Override
  public void status(StatusRequest request, StreamObserver<StatusResponse> observer) {
    long applied = replica.applier().appliedIndex();
    var raft = replica.status();
    NodeId leader = raft.leader();
    Membership members = replica.membership();
    StateBudget size = node.edge().space().measured().state();
    StatusResponse.Builder status =
        StatusResponse.newBuilder()
            .setHeader(node.header())
            .setVersion(EtcdVersion.OF_NODE)
            .setStorageVersion(EtcdVersion.OF_CLUSTER)
            .setDbSize(size.usedBytes())
            .setDbSizeInUse(size.usedBytes())
            .setDbSizeQuota(quotaBytes())
            .setDowngradeInfo(DowngradeInfo.getDefaultInstance())
            .setLeader(leader == null ? 0 : MemberIds.of(node.clusterId(), leader, members))
            .setRaftIndex(Math.max(raft.commitIndex(), applied))
            .setRaftTerm(raft.term())
            .setRaftAppliedIndex(applied)
            .setIsLearner(EtcdMembers.isLearner(members, replica.self()));
    if (leader == null) {
      status.addErrors("etcdserver: no leader");
    }
    if (hasAlarm(node)) {
      status.addErrors("memberID:%d alarm:NOSPACE ".formatted(node.memberId().getAsLong()));
    }
    new EtcdCall<>(node, observer).answer(status.build());
  }

  /** Scripts divide by it. So without a limit, it is what the disk has room for. */
  private long quotaBytes() {
    Space.Measurement space = node.edge().space().measured();
    return space.state().limitBytes() > 0
        ? space.state().limitBytes()
        : Math.max(1, space.quotaBytes());
  }

  /** No call raises an alarm, or ends that of a full node. To disarm it succeeds, as in etcd. */
  @Override
  public void alarm(AlarmRequest request, StreamObserver<AlarmResponse> observer) {
    EtcdCall<AlarmResponse> call = new EtcdCall<>(node, observer);
    AlarmResponse.Builder alarms = AlarmResponse.newBuilder().setHeader(node.header());
    boolean isRaised = hasAlarm(node) && request.getAlarm() != AlarmType.CORRUPT;
    boolean disarms = isRaised && node.isStrict() && request.getAction() == AlarmAction.DEACTIVATE;
    if (disarms) {
      node.edge().space().forgetRefusals();
    }
    if (disarms || (isRaised && request.getAction() == AlarmAction.GET)) {
      alarms.addAlarms(
          AlarmMember.newBuilder()
              .setMemberID(node.memberId().getAsLong())
              .setAlarm(AlarmType.NOSPACE));
    }
    if (request.getAction() == AlarmAction.GET || request.getAction() == AlarmAction.DEACTIVATE) {
      call.answer(alarms.build());
    } else {
      call.fail(
          EtcdErrors.own(
              Status.FAILED_PRECONDITION,
              "an alarm begins and ends by itself; 'palisade health' shows its cause, and"
                  + " 'palisade compact' frees space"));
    }
  }

  /** Unlike in etcd, the node serves meanwhile. */
  @Override
  public void defragment(DefragmentRequest request, StreamObserver<DefragmentResponse> observer) {
    new Defragmentation(node, storage.reclaim(), new EtcdCall<>(node, observer)).run();
  }

  @Override
  public void hash(HashRequest request, StreamObserver<HashResponse> observer) {
    EtcdCall<HashResponse> call = new EtcdCall<>(node, observer);
    long revision = node.header().getRevision();
    KeysHash.compute(
        call,
        revision,
        hash ->
            call.answer(
                HashResponse.newBuilder().setHeader(node.header(revision)).setHash(hash).build()));
  }

  @Override
  public void hashKV(HashKVRequest request, StreamObserver<HashKVResponse> observer) {
    EtcdCall<HashKVResponse> call = new EtcdCall<>(node, observer);
    long newest = node.header().getRevision();
    if (request.getRevision() > newest) {
      call.fail(EtcdErrors.futureRevision());
      return;
    }
    long revision = request.getRevision() > 0 ? request.getRevision() : newest;
    long compacted = node.compactedRevision();
    HashKVResponse.Builder answer =
        HashKVResponse.newBuilder()
            .setHeader(node.header(newest))
            .setHashRevision(revision)
            .setCompactRevision(compacted == 0 ? -1 : compacted);
    KeysHash.compute(call, revision, hash -> call.answer(answer.setHash(hash).build()));
  }

  @Override
  public void snapshot(SnapshotRequest request, StreamObserver<SnapshotResponse> observer) {
    storage.backup().accept(observer);
  }

  @Override
  public void moveLeader(MoveLeaderRequest request, StreamObserver<MoveLeaderResponse> observer) {
    LeaderAction<MoveLeaderResponse> action = new LeaderAction<>(node, replica, observer);
    action.withMembers(
        members -> {
          NodeId target = action.memberOf(members, request.getTargetID());
          if (target == null || !members.isVoter(target)) {
            action.refuse(Status.FAILED_PRECONDITION, "bad leader transferee");
          } else if (target.equals(replica.status().leader())) {
            action.answer(moved());
          } else {
            action.run(
                OperatorRequest.newBuilder()
                    .setTransfer(TransferLeadershipRequest.newBuilder().setTo(target.value())),
                _ -> moved());
          }
        });
  }

  private MoveLeaderResponse moved() {
    return MoveLeaderResponse.newBuilder().setHeader(node.header()).build();
  }

  @Override
  public void downgrade(DowngradeRequest request, StreamObserver<DowngradeResponse> observer) {
    observer.onError(
        EtcdErrors.own(
            Status.UNIMPLEMENTED,
            "a cluster cannot be downgraded; to undo an upgrade, restore a backup from before it with 'palisade snapshot restore'"));
  }
}
