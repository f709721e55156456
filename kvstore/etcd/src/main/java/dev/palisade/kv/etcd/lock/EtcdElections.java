package dev.palisade.kv.etcd.lock;

import com.google.protobuf.ByteString;
import dev.palisade.kv.etcd.call.EtcdCall;
import dev.palisade.kv.etcd.call.EtcdNode;
import dev.palisade.kv.etcd.kv.EtcdPairs;
import dev.palisade.kv.etcd.lock.KeyQueue.Place;
import dev.palisade.proto.etcd.CampaignRequest;
import dev.palisade.proto.etcd.CampaignResponse;
import dev.palisade.proto.etcd.ElectionGrpc;
import dev.palisade.proto.etcd.LeaderKey;
import dev.palisade.proto.etcd.LeaderRequest;
import dev.palisade.proto.etcd.LeaderResponse;
import dev.palisade.proto.etcd.ProclaimRequest;
import dev.palisade.proto.etcd.ProclaimResponse;
import dev.palisade.proto.etcd.ResignRequest;
import dev.palisade.proto.etcd.ResignResponse;
import dev.palisade.proto.etcd.ResponseHeader;
import dev.palisade.proto.kv.RangeResponse;
import dev.palisade.proto.kv.Result;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;

/** The service Election. It runs on the thread that serves clients. */
public final class EtcdElections extends ElectionGrpc.ElectionImplBase {
  private final EtcdNode node;

  public EtcdElections(EtcdNode node) {
    this.node = node;
  }

  @Override
  public void campaign(CampaignRequest request, StreamObserver<CampaignResponse> answer) {
    ByteString name = request.getName();
    new Candidate<>(
            new WaitingCall<>(node, answer),
            new KeyQueue(name),
            request.getValue(),
            victory -> elected(name, victory))
        .join(request.getLease());
  }

  private CampaignResponse elected(ByteString name, Candidate.Victory victory) {
    return CampaignResponse.newBuilder()
        .setHeader(node.header(victory.joinedRevision()))
        .setLeader(
            LeaderKey.newBuilder()
                .setName(name)
                .setKey(victory.place().key())
                .setRev(victory.place().createRevision())
                .setLease(victory.lease()))
        .build();
  }

  @Override
  public void proclaim(ProclaimRequest request, StreamObserver<ProclaimResponse> answer) {
    EtcdCall<ProclaimResponse> call = new EtcdCall<>(node, answer);
    LeaderKey leader = request.getLeader();
    StatusRuntimeException refusal =
        request.hasLeader()
            ? LockErrors.ofWrite(leader.getKey(), call.caller())
            : LockErrors.withoutLeaderKey();
    if (refusal != null) {
      call.fail(refusal);
      return;
    }
    call.attempt(
        KeyQueue.withTokens(
            placeOf(leader).proclaim(request.getValue(), leader.getLease()), call.caller()),
        result -> {
          if (result.hasError()) {
            LockErrors.fail(call, result.getError());
          } else if (result.getTxn().getSucceeded()) {
            call.answer(ProclaimResponse.newBuilder().setHeader(headerOf(result)).build());
          } else {
            call.fail(LockErrors.notLeader());
          }
        });
  }

  @Override
  public void leader(LeaderRequest request, StreamObserver<LeaderResponse> answer) {
    EtcdCall<LeaderResponse> call = new EtcdCall<>(node, answer);
    call.run(
        new KeyQueue(request.getName()).first().toBuilder(),
        result -> {
          RangeResponse first = result.getTxn().getResults(0).getRange();
          if (first.getKvsCount() == 0) {
            call.fail(LockErrors.noLeader());
          } else {
            call.answer(
                LeaderResponse.newBuilder()
                    .setHeader(headerOf(result))
                    .setKv(EtcdPairs.of(first.getKvs(0)))
                    .build());
          }
        });
  }

  @Override
  public void observe(LeaderRequest request, StreamObserver<LeaderResponse> answers) {
    new Observation(node, new WaitingCall<>(node, answers), new KeyQueue(request.getName())).look();
  }

  @Override
  public void resign(ResignRequest request, StreamObserver<ResignResponse> answer) {
    EtcdCall<ResignResponse> call = new EtcdCall<>(node, answer);
    LeaderKey leader = request.getLeader();
    StatusRuntimeException refusal =
        request.hasLeader()
            ? LockErrors.ofWrite(leader.getKey(), call.caller())
            : LockErrors.withoutLeaderKey();
    if (refusal != null) {
      call.fail(refusal);
      return;
    }
    call.run(
        KeyQueue.withTokens(placeOf(leader).leave(), call.caller()),
        result -> call.answer(ResignResponse.newBuilder().setHeader(headerOf(result)).build()));
  }

  private static Place placeOf(LeaderKey leader) {
    return new Place(leader.getKey(), leader.getRev());
  }

  private ResponseHeader headerOf(Result result) {
    return node.header(result.getTxn().getRevision());
  }
}
