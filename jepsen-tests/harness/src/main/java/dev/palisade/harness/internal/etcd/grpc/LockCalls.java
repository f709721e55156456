package dev.palisade.harness.internal.etcd.grpc;

import com.google.protobuf.ByteString;
import dev.palisade.proto.etcd.CampaignRequest;
import dev.palisade.proto.etcd.CampaignResponse;
import dev.palisade.proto.etcd.Compare;
import dev.palisade.proto.etcd.ElectionGrpc;
import dev.palisade.proto.etcd.KeyValue;
import dev.palisade.proto.etcd.LeaderKey;
import dev.palisade.proto.etcd.LeaderRequest;
import dev.palisade.proto.etcd.LeaderResponse;
import dev.palisade.proto.etcd.LockGrpc;
import dev.palisade.proto.etcd.LockRequest;
import dev.palisade.proto.etcd.LockResponse;
import dev.palisade.proto.etcd.ProclaimRequest;
import dev.palisade.proto.etcd.ResignRequest;
import dev.palisade.proto.etcd.ResponseHeader;
import dev.palisade.proto.etcd.UnlockRequest;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The calls of one client to the services Lock and Election. Not thread-safe. */
final class LockCalls {
  private static final Duration OBSERVED_SILENCE = Duration.ofMillis(200);
  private static final int MOST_OBSERVED = 8;

  private final Nodes nodes;
  private final Keys keys;
  private final LeaseCalls lease;
  private final KeyCalls store;

  /** What the client was last told that it holds. A lock has the revision of that answer. */
  private LeaderKey held = LeaderKey.getDefaultInstance();

  LockCalls(Nodes nodes, Keys keys, LeaseCalls lease, KeyCalls store) {
    this.nodes = nodes;
    this.keys = keys;
    this.lease = lease;
    this.store = store;
  }

  boolean lock(String name, Duration deadline, Map<String, Object> fields) {
    if (lease.id() == 0) {
      return false;
    }
    fields.put("lease", lease.id());
    LockRequest request =
        LockRequest.newBuilder().setName(keys.onWire(name)).setLease(lease.id()).build();
    LockResponse answer = nodes.call(LockGrpc.getLockMethod(), request, deadline);
    held =
        LeaderKey.newBuilder()
            .setKey(answer.getKey())
            .setRev(answer.getHeader().getRevision())
            .setLease(lease.id())
            .build();
    noteHeld(fields);
    return answered(answer.getHeader(), fields);
  }

  /** Puts a key if the holder's key still exists, and has not been created anew. */
  boolean write(String key, String data, Map<String, Object> fields) {
    noteHeld(fields);
    Compare.Builder created =
        Compare.newBuilder().setKey(held.getKey()).setTarget(Compare.CompareTarget.CREATE);
    List<Compare> isOwner =
        List.of(
            created.setResult(Compare.CompareResult.GREATER).setCreateRevision(0).build(),
            created
                .setResult(Compare.CompareResult.LESS)
                .setCreateRevision(held.getRev() + 1)
                .build());
    return store.putIf(isOwner, key, data, 0, fields);
  }

  boolean unlock(Map<String, Object> fields) {
    noteHeld(fields);
    UnlockRequest request = UnlockRequest.newBuilder().setKey(held.getKey()).build();
    return answered(nodes.call(LockGrpc.getUnlockMethod(), request).getHeader(), fields);
  }

  boolean campaign(String name, String data, Duration deadline, Map<String, Object> fields) {
    if (lease.id() == 0) {
      return false;
    }
    fields.put("lease", lease.id());
    fields.put("data", data);
    CampaignRequest request =
        CampaignRequest.newBuilder()
            .setName(keys.onWire(name))
            .setLease(lease.id())
            .setValue(ByteString.copyFromUtf8(data))
            .build();
    CampaignResponse answer = nodes.call(ElectionGrpc.getCampaignMethod(), request, deadline);
    held = answer.getLeader();
    noteHeld(fields);
    return answered(answer.getHeader(), fields);
  }

  boolean proclaim(String data, Map<String, Object> fields) {
    noteHeld(fields);
    fields.put("target", keys.name(held.getKey()));
    fields.put("data", data);
    ProclaimRequest request =
        ProclaimRequest.newBuilder()
            .setLeader(held)
            .setValue(ByteString.copyFromUtf8(data))
            .build();
    try {
      return answered(nodes.call(ElectionGrpc.getProclaimMethod(), request).getHeader(), fields);
    } catch (StatusRuntimeException e) {
      if (!Nodes.says(e, "election: not leader")) {
        throw e;
      }
      fields.put("deposed", true);
      return false;
    }
  }

  boolean resign(Map<String, Object> fields) {
    noteHeld(fields);
    ResignRequest request = ResignRequest.newBuilder().setLeader(held).build();
    return answered(nodes.call(ElectionGrpc.getResignMethod(), request).getHeader(), fields);
  }

  boolean leader(String name, Map<String, Object> fields) {
    try {
      LeaderResponse answer = nodes.call(ElectionGrpc.getLeaderMethod(), leaderOf(name));
      fields.put("pairs", keys.recorded(List.of(answer.getKv())));
      return answered(answer.getHeader(), fields);
    } catch (StatusRuntimeException e) {
      if (!Nodes.says(e, "election: no leader")) {
        throw e;
      }
      return true;
    }
  }

  /** Follows the leader for a few values. */
  boolean observe(String name, Map<String, Object> fields) throws InterruptedException {
    List<KeyValue> told = new ArrayList<>();
    try (var stream =
        new ResponseStream<>(nodes.channel(), ElectionGrpc.getObserveMethod(), leaderOf(name))) {
      LeaderResponse next = stream.poll(Nodes.TIMEOUT);
      while (next != null) {
        told.add(next.getKv());
        next = told.size() < MOST_OBSERVED ? stream.poll(OBSERVED_SILENCE) : null;
      }
    }
    fields.put("pairs", keys.recorded(told));
    return !told.isEmpty();
  }

  private LeaderRequest leaderOf(String name) {
    return LeaderRequest.newBuilder().setName(keys.onWire(name)).build();
  }

  private void noteHeld(Map<String, Object> fields) {
    fields.putIfAbsent("lease", held.getLease());
    fields.put("owner", keys.name(held.getKey()));
    fields.put("since", held.getRev());
  }

  private static boolean answered(ResponseHeader header, Map<String, Object> fields) {
    fields.put("revision", header.getRevision());
    return true;
  }
}
