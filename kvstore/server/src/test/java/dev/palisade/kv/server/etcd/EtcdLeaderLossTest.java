package dev.palisade.kv.server.etcd;

import static dev.palisade.kv.etcd.EtcdRequests.put;
import static dev.palisade.kv.server.etcd.EtcdCalls.grant;
import static dev.palisade.kv.server.etcd.EtcdCalls.lock;
import static dev.palisade.kv.server.etcd.EtcdCalls.prefix;
import static dev.palisade.kv.server.etcd.EtcdCalls.watch;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.palisade.kv.etcd.EtcdAnswers;
import dev.palisade.kv.etcd.TestUsers;
import dev.palisade.proto.etcd.CompactionRequest;
import dev.palisade.proto.etcd.KVGrpc;
import dev.palisade.proto.etcd.LeaseGrpc;
import dev.palisade.proto.etcd.LeaseKeepAliveRequest;
import dev.palisade.proto.etcd.LeaseKeepAliveResponse;
import dev.palisade.proto.etcd.LockGrpc;
import dev.palisade.proto.etcd.UnlockRequest;
import dev.palisade.raft.NodeId;
import io.grpc.Channel;
import io.grpc.Status;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What becomes of the streams and waiting calls of etcd's clients when nodes stop. */
class EtcdLeaderLossTest {
  private final EtcdCluster cluster;

  EtcdLeaderLossTest(@TempDir Path directory) throws IOException {
    cluster = EtcdCluster.ofThree(directory);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void aStreamOutlastsTheLossOfTheLeader() throws IOException {
    Channel follower = cluster.channel();
    var renewal = LeaseKeepAliveRequest.newBuilder().setID(grant(follower, 0)).build();
    EtcdAnswers<LeaseKeepAliveRequest, LeaseKeepAliveResponse> stream = EtcdCalls.answers();
    var _ = LeaseGrpc.newStub(needingALeader(follower)).leaseKeepAlive(stream);
    stream.send(renewal);
    assertThat(stream.next().getTTL()).isEqualTo(600);

    cluster.nodes().stop(cluster.nodes().leader());
    stream.send(renewal);
    stream.sendNoMore();

    assertThat(stream.next())
        .returns(renewal.getID(), LeaseKeepAliveResponse::getID)
        .returns(600L, LeaseKeepAliveResponse::getTTL);
    assertThat(stream.end().getCode()).isEqualTo(Status.Code.OK);
  }

  @Test
  @Tag("slow")
  void aWaiterOutlastsACompactionAndATimeWithoutALeader() throws IOException {
    NodeId serving = cluster.nodes().follower();
    List<NodeId> others =
        cluster.nodes().running().stream().filter(id -> !id.equals(serving)).toList();
    Channel channel = cluster.channel(serving);
    var kv = KVGrpc.newBlockingStub(channel);
    ByteString held = lock(channel, "long", grant(channel, 1)).next().getKey();
    var waiting = lock(channel, "long", grant(channel, 2));
    awaitWatches(serving, 2);
    kv.put(put("other", "").build());
    long newest = kv.put(put("other", "").build()).getHeader().getRevision();
    kv.compact(CompactionRequest.newBuilder().setRevision(newest).build());
    awaitWatches(serving, 2);

    for (NodeId each : others) {
      cluster.nodes().stop(each);
    }
    awaitWatches(serving, 0);
    cluster.nodes().start(others.getFirst());
    awaitWatches(serving, 2);

    var released =
        LockGrpc.newBlockingStub(channel).unlock(UnlockRequest.newBuilder().setKey(held).build());
    assertThat(waiting.next().getHeader().getRevision())
        .isEqualTo(released.getHeader().getRevision());
  }

  @Test
  @Tag("slow")
  void aNodeEndsAllStreamsWhenItStopsAndWithoutALeaderThoseThatNeedOne() throws IOException {
    List<NodeId> nodes = cluster.nodes().running();
    var stopped = watch(cluster.channel(nodes.get(0)), prefix("a"));
    var plain = watch(cluster.channel(nodes.get(2)), prefix("a"));
    var strict = watch(needingALeader(cluster.channel(nodes.get(2))), prefix("a"));

    cluster.nodes().stop(nodes.get(0));
    cluster.nodes().stop(nodes.get(1));

    assertThat(List.of(stopped.end(), strict.end()))
        .allMatch(status -> status.getCode() == Status.Code.UNAVAILABLE)
        .extracting(status -> "etcdserver: no leader".equals(status.getDescription()))
        .containsExactly(false, true);
    EtcdCalls.create(plain, prefix("b"));
  }

  private static Channel needingALeader(Channel channel) {
    return TestUsers.withHeader("hasleader", "true", channel);
  }

  private void awaitWatches(NodeId id, long watches) {
    Awaitility.await(watches + " watches")
        .atMost(Duration.ofSeconds(60))
        .until(() -> cluster.nodes().figures(id).readings().edge().watching().open() == watches);
  }
}
