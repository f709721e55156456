package dev.palisade.kv.server.eviction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.palisade.kv.server.ServerCluster;
import dev.palisade.proto.kv.ChangeMembershipRequest;
import dev.palisade.proto.kv.EvictionState;
import dev.palisade.proto.kv.GetRequest;
import dev.palisade.proto.kv.GrantRequest;
import dev.palisade.proto.kv.ProtectRequest;
import dev.palisade.proto.kv.PutRequest;
import dev.palisade.proto.kv.StatusRequest;
import dev.palisade.proto.kv.TransferLeadershipRequest;
import dev.palisade.raft.FeatureLevel;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class EvictionHookTest {
  @TempDir private Path folder = Path.of("");

  @Test
  void theFenceCommandIsCalledOnceThoughTheLeaderChangesBeforeItAnswers() throws Exception {
    Path calls = folder.resolve("calls");
    // Ends only when the test allows it, as a slow power switch would.
    String command =
        script(
            "echo \"$1 $3\" >> "
                + calls
                + "; until [ -e "
                + folder
                + "/go ]; do sleep 0.05; done; echo off");
    try (ServerCluster cluster = new ServerCluster(folder, Map.of("fence-command", command))) {
      NodeId first = cluster.leader();
      NodeId evicted = cluster.follower();
      decide(cluster, evicted);
      await("the call", () -> Files.exists(calls));

      NodeId next =
          cluster.running().stream()
              .filter(node -> !node.equals(first) && !node.equals(evicted))
              .findFirst()
              .orElseThrow();
      cluster
          .node(first)
          .transferLeadership(TransferLeadershipRequest.newBuilder().setTo(next.value()).build());
      Awaitility.await("the new leader, which looks twice a second, leaves the call to the old one")
          .during(Duration.ofSeconds(3))
          .atMost(Duration.ofSeconds(15))
          .until(() -> state(cluster, evicted).startsWith("called by " + first));
      Files.createFile(folder.resolve("go"));
      await("the answer", () -> state(cluster, evicted).startsWith("answered with exit code 0"));

      await("the record of the answer", () -> isStopped(cluster, evicted));

      assertThat(state(cluster, evicted)).endsWith("\nit hangs\noff");
      assertThat(Files.readAllLines(calls)).containsExactly(evicted.value() + " it hangs");
    }
  }

  @Test
  void aCommandThatFailsIsCalledAgain() throws Exception {
    Path tried = folder.resolve("tried");
    String command = script("[ -e " + tried + " ] || { touch " + tried + "; exit 3; }");
    try (ServerCluster cluster = new ServerCluster(folder, Map.of("fence-command", command))) {
      NodeId evicted = cluster.follower();
      decide(cluster, evicted);
      await("the answer", () -> state(cluster, evicted).startsWith("answered with exit code 0"));
    }
  }

  @Test
  @Tag("slow")
  void aRefusedEvictionLeavesNothingForALaterRemoval() throws Exception {
    try (ServerCluster cluster = recordingCalls(0)) {
      NodeId dead = cluster.follower();
      awaitNewestLevel(cluster);
      announce(cluster, dead);
      for (var refused : List.of(eviction(dead), removal(dead))) {
        assertThatThrownBy(() -> change(cluster, refused.addPromote(9)))
            .hasMessageContaining("n9 is not a member");
      }

      change(cluster, removal(dead));

      assertThat(evictions(cluster)).isEmpty();
    }
  }

  @Test
  @Tag("slow")
  void aKeyDoesNotTurnARemovalIntoAnEviction() throws Exception {
    try (ServerCluster cluster = recordingCalls(0)) {
      NodeId removed = cluster.follower();
      awaitNewestLevel(cluster);
      announce(cluster, removed);

      change(cluster, removal(removed));

      assertThat(evictions(cluster)).isEmpty();
    }
  }

  @Test
  @Tag("slow")
  void anEvictionNeedsNoKey() throws Exception {
    try (ServerCluster cluster = recordingCalls(0)) {
      GrantRequest fence = GrantRequest.newBuilder().setFence("another").build();
      cluster.atLeader(leader -> cluster.fences(leader).grant(fence));
      ProtectRequest noWrites =
          ProtectRequest.newBuilder()
              .setPrefix(ByteString.copyFromUtf8("palisade/"))
              .setFence("another")
              .build();
      cluster.atLeader(leader -> cluster.fences(leader).protect(noWrites));
      NodeId evicted = cluster.follower();

      decide(cluster, evicted);

      await("the record of the answer", () -> isStopped(cluster, evicted));
      assertThat(calls()).containsExactly(evicted.value() + " it hangs");
      assertThat(state(cluster, evicted)).isEmpty();
    }
  }

  @Test
  @Tag("slow")
  void aFounderThatNeverRanIsEvicted() throws Exception {
    try (ServerCluster cluster = recordingCalls(1)) {
      NodeId absent = new NodeId(4);

      change(cluster, eviction(absent));

      await("the record of the answer", () -> isStopped(cluster, absent));
      assertThat(calls()).containsExactly("4 it hangs");
    }
  }

  private ServerCluster recordingCalls(int absent) throws IOException {
    String command = script("echo \"$1 $3\" >> " + folder.resolve("calls"));
    return new ServerCluster(folder, Map.of("fence-command", command), absent);
  }

  private List<String> calls() throws IOException {
    return Files.readAllLines(folder.resolve("calls"));
  }

  private static void decide(ServerCluster cluster, NodeId evicted) {
    awaitNewestLevel(cluster);
    change(cluster, eviction(evicted));
  }

  private static void awaitNewestLevel(ServerCluster cluster) {
    await("the newest level", () -> membership(cluster).featureLevel() == FeatureLevel.newest());
  }

  private static Membership membership(ServerCluster cluster) {
    return cluster.server(cluster.leader()).node().replica().membership();
  }

  private static ChangeMembershipRequest.Builder eviction(NodeId node) {
    return removal(node).setEvict(node.value()).setReason("it hangs");
  }

  private static ChangeMembershipRequest.Builder removal(NodeId node) {
    return ChangeMembershipRequest.newBuilder().addRemove(node.value());
  }

  /** Returns once the put is committed, and with it every change of the membership before. */
  private static void announce(ServerCluster cluster, NodeId evicted) {
    PutRequest put =
        PutRequest.newBuilder()
            .setKey(key(evicted))
            .setValue(ByteString.copyFromUtf8("decided\nit hangs"))
            .build();
    cluster.atLeader(leader -> cluster.kv(leader).put(put));
  }

  private static void change(ServerCluster cluster, ChangeMembershipRequest.Builder change) {
    // A new cluster first raises its feature level, which is a change of the membership too.
    Awaitility.await("the change")
        .atMost(Duration.ofSeconds(30))
        .ignoreExceptionsMatching(
            e -> String.valueOf(e.getMessage()).matches(".*(is in progress|try again soon).*"))
        .untilAsserted(
            () ->
                cluster.atLeader(leader -> cluster.node(leader).changeMembership(change.build())));
  }

  private static List<EvictionState> evictions(ServerCluster cluster) {
    return cluster.atLeader(
        leader ->
            cluster.node(leader).status(StatusRequest.getDefaultInstance()).getEvictionsList());
  }

  private static boolean isStopped(ServerCluster cluster, NodeId node) {
    return evictions(cluster).stream()
        .anyMatch(each -> each.getNode() == node.value() && each.getStopped());
  }

  private static String state(ServerCluster cluster, NodeId evicted) {
    return cluster.atLeader(
        leader ->
            cluster
                .kv(leader)
                .get(GetRequest.newBuilder().setKey(key(evicted)).build())
                .getKv()
                .getValue()
                .toStringUtf8());
  }

  private static ByteString key(NodeId node) {
    return ByteString.copyFromUtf8(EvictionHook.KEY_PREFIX + node.value());
  }

  private String script(String text) throws IOException {
    Path file = folder.resolve("fence");
    Files.writeString(file, "#!/bin/sh\n" + text + "\n");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    return file.toString();
  }

  private static void await(String what, Callable<Boolean> condition) {
    Awaitility.await(what).atMost(Duration.ofSeconds(30)).until(condition);
  }
}
