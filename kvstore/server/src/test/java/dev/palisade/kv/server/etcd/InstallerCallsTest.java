package dev.palisade.kv.server.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.palisade.kv.server.etcd.NamedCluster.Machine;
import dev.palisade.proto.etcd.Member;
import dev.palisade.proto.etcd.MemberAddRequest;
import dev.palisade.proto.etcd.MemberAddResponse;
import dev.palisade.proto.etcd.MemberListRequest;
import dev.palisade.proto.etcd.MemberPromoteRequest;
import dev.palisade.proto.etcd.MemberRemoveRequest;
import dev.palisade.proto.etcd.MemberUpdateRequest;
import dev.palisade.proto.etcd.StatusRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The calls with which kubeadm, kubespray and Helm charts manage the members. */
class InstallerCallsTest {
  private final NamedCluster cluster;
  private final Machine a = Machine.named("a");
  private final Machine b = Machine.named("b");
  private final Machine c = Machine.named("c");

  InstallerCallsTest(@TempDir Path directory) throws IOException {
    cluster = new NamedCluster(directory);
  }

  @AfterEach
  void stop() throws IOException {
    cluster.close();
  }

  @Test
  @Tag("long")
  void aLearnerJoinsByItsPeerUrlAndIsNamedWhenItRuns() throws IOException {
    foundAlone();
    MemberAddResponse added = add(a, b, true);
    long id = added.getMember().getID();
    MemberPromoteRequest promote = MemberPromoteRequest.newBuilder().setID(id).build();

    assertThat(added.getMember())
        .isEqualTo(
            Member.newBuilder().setID(id).addPeerURLs(b.peerUrl()).setIsLearner(true).build());
    assertThat(Long.toHexString(id)).hasSize(16);
    assertThat(added.getMembersList()).extracting(Member::getName).containsOnly("a", "");
    assertThatThrownBy(() -> add(a, b, true))
        .hasMessage("FAILED_PRECONDITION: etcdserver: Peer URLs already exists");
    assertThatThrownBy(() -> update(a, b, a)).hasMessageEndingWith("Peer URLs already exists");
    assertThatThrownBy(() -> cluster.at(a).memberPromote(promote))
        .hasMessageEndingWith("in sync with leader");

    cluster.join(b, added.getMembersList());
    cluster.awaitPublished(b);
    var status = cluster.maintenanceAt(b).status(StatusRequest.getDefaultInstance());

    assertThat(status.getIsLearner()).isTrue();
    assertThat(status.getHeader().getMemberId()).isEqualTo(id);
    assertThat(status.getLeader()).isEqualTo(idOf(a, a));
    Awaitility.await()
        .atMost(Duration.ofSeconds(60))
        .ignoreExceptionsMatching(e -> e.toString().contains("in sync"))
        .untilAsserted(
            () ->
                assertThat(cluster.at(b).memberPromote(promote).getMembersList())
                    .contains(
                        added.getMember().toBuilder()
                            .setName("b")
                            .addClientURLs(b.clientUrl())
                            .clearIsLearner()
                            .build()));
  }

  @Test
  void aMemberReturnsEmptyUnderItsNameAndUrlWithANewId() throws IOException {
    foundAlone();
    List<Long> ids = new ArrayList<>(List.of(idOf(a, a), joinAsVoter(a, b)));

    remove(b, b); // The follower that is asked.
    ids.add(joinAsVoter(a, b));
    remove(b, a); // The leader, through a follower.
    ids.add(joinAsVoter(b, a));
    remove(b, b); // The leader that is asked.
    ids.add(joinAsVoter(a, b));

    assertThat(ids).doesNotHaveDuplicates();
    assertThat(list(b)).extracting(Member::getName).containsExactlyInAnyOrder("a", "b");
  }

  @Test
  void ofCallsAtTheSameTimeOneSucceedsForEachUrl() throws Exception {
    foundAlone();
    List<Callable<MemberAddResponse>> calls =
        List.of(() -> add(a, b, true), () -> add(a, b, true), () -> add(a, c, true));

    try (var threads = Executors.newCachedThreadPool()) {
      assertThat(threads.invokeAll(calls))
          .filteredOn(call -> call.state() == Future.State.FAILED)
          .extracting(call -> call.exceptionNow().getMessage())
          .containsExactly("FAILED_PRECONDITION: etcdserver: Peer URLs already exists");
    }
    assertThat(list(a)).hasSize(3);
  }

  @Test
  @Tag("slow")
  void aClusterTakesTheCallsWhileAFounderIsDownAndKeepsItsMajority() throws IOException {
    cluster.found(a, List.of(a, b, c));
    cluster.found(b, List.of(a, b, c));
    cluster.found(c, List.of(a, b, c));
    List.of(a, b, c).forEach(cluster::awaitPublished);
    // A leader that has heard of c would count on it for another election timeout.
    List.of(c, b, a).forEach(cluster::stop);
    cluster.found(a, List.of(a, b, c));
    cluster.found(b, List.of(a, b, c));
    cluster.awaitLeader(a);

    assertThat(add(a, Machine.named("d"), false).getMembersList()).hasSize(4);
    assertThatThrownBy(() -> remove(a, b)).hasMessage("UNAVAILABLE: etcdserver: unhealthy cluster");
  }

  @Test
  @Tag("slow")
  void theOnlyVoterStays() throws IOException {
    foundAlone();
    add(a, b, false);

    assertThatThrownBy(() -> remove(a, a)).hasMessageEndingWith("not enough started members");
  }

  @Test
  @Tag("slow")
  void aMemberThatMissedTheMoveOfAnotherFindsIt() throws IOException {
    foundAlone();
    joinAsVoter(a, b);
    joinAsVoter(a, c);
    List<Member> before = list(a);
    Machine moved = Machine.named("moved");
    cluster.stop(c);

    List<Member> after = update(a, b, moved); // Needs b, which is still at its old address.
    cluster.stop(b);
    cluster.stop(a);
    cluster.join(moved, after);
    cluster.join(c, before);
    cluster.awaitPublished(moved);

    assertThat(list(c)).extracting(Member::getName).containsOnly("a", "moved", "c");
    assertThat(list(c))
        .flatExtracting(Member::getClientURLsList)
        .containsOnly(a.clientUrl(), moved.clientUrl(), c.clientUrl());
  }

  private void foundAlone() throws IOException {
    cluster.found(a, List.of(a));
    cluster.awaitPublished(a);
  }

  private long joinAsVoter(Machine at, Machine machine) throws IOException {
    MemberAddResponse added = add(at, machine, false);
    assertThat(added.getMember().getIsLearner()).isFalse();
    cluster.join(machine, added.getMembersList());
    cluster.awaitVoter(machine);
    return added.getMember().getID();
  }

  private MemberAddResponse add(Machine at, Machine machine, boolean isLearner) {
    return cluster
        .at(at)
        .memberAdd(
            MemberAddRequest.newBuilder()
                .addPeerURLs(machine.peerUrl())
                .setIsLearner(isLearner)
                .build());
  }

  private List<Member> update(Machine at, Machine from, Machine to) {
    return cluster
        .at(at)
        .memberUpdate(
            MemberUpdateRequest.newBuilder()
                .setID(idOf(at, from))
                .addPeerURLs(to.peerUrl())
                .build())
        .getMembersList();
  }

  private void remove(Machine at, Machine machine) {
    long id = idOf(at, machine);
    assertThat(
            cluster
                .at(at)
                .memberRemove(MemberRemoveRequest.newBuilder().setID(id).build())
                .getMembersList())
        .extracting(Member::getID)
        .isNotEmpty()
        .doesNotContain(id);
    cluster.stop(machine);
  }

  private long idOf(Machine at, Machine machine) {
    return list(at).stream()
        .filter(each -> each.getPeerURLs(0).equals(machine.peerUrl()))
        .findFirst()
        .orElseThrow()
        .getID();
  }

  private List<Member> list(Machine at) {
    return cluster
        .at(at)
        .memberList(MemberListRequest.newBuilder().setLinearizable(true).build())
        .getMembersList();
  }
}
