package dev.palisade.kv.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.palisade.proto.kv.ChangeMembershipRequest;
import dev.palisade.proto.kv.GetRequest;
import dev.palisade.proto.kv.PutRequest;
import dev.palisade.proto.kv.TransferLeadershipRequest;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.core.Event;
import dev.palisade.raft.replica.SparePolicy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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
  void aReplacementThatIsRefusedLeavesNoDecisionBehind() throws Exception {
    try (ServerCluster cluster = ServerCluster.of(folder)) {
      NodeId leader = cluster.leader();
      NodeId dead = cluster.follower();
      Membership outdated = Membership.ofVoters(List.of(leader, dead));
      Event.MembershipRequested request =
          new Event.MembershipRequested(
              outdated, Membership.ofVoters(List.of(leader)), Event.Caution.WAIT_FOR_MAJORITIES);
      new SpareReplacement(cluster.server(leader).node(), 1)
          .carryOut(
              new SparePolicy.Plan(dead, leader, "it is silent", request), cluster.kv(leader));
      assertThat(state(cluster, dead)).isEmpty();
    }
  }

  private void decide(ServerCluster cluster, NodeId evicted) {
    cluster.atLeader(
        leader ->
            cluster
                .kv(leader)
                .put(
                    PutRequest.newBuilder()
                        .setKey(key(evicted))
                        .setValue(ByteString.copyFromUtf8("decided\nit hangs"))
                        .build()));
    ChangeMembershipRequest removal =
        ChangeMembershipRequest.newBuilder().addRemove(evicted.value()).build();
    // A new cluster first raises its feature level, which is a change of the membership too.
    Awaitility.await("the removal")
        .atMost(Duration.ofSeconds(30))
        .ignoreExceptionsMatching(e -> String.valueOf(e.getMessage()).contains("is in progress"))
        .untilAsserted(
            () -> cluster.atLeader(leader -> cluster.node(leader).changeMembership(removal)));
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
    return ByteString.copyFromUtf8(EvictionHook.PREFIX + node.value());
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
