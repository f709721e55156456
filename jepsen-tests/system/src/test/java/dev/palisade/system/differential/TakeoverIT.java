package dev.palisade.system.differential;

import static dev.palisade.system.differential.RealEtcd.etcdctl;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.Message;
import dev.palisade.cli.local.FreePorts;
import dev.palisade.harness.internal.programs.Programs;
import dev.palisade.kv.rocks.DurableFiles;
import dev.palisade.proto.etcd.CompactionRequest;
import dev.palisade.proto.etcd.LeaseLeasesRequest;
import dev.palisade.proto.etcd.PutRequest;
import dev.palisade.proto.etcd.RangeRequest;
import dev.palisade.proto.etcd.RangeResponse;
import dev.palisade.proto.etcd.TxnRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/**
 * {@code palisade etcd} on the folders of the installed etcd. {@code -Dpalisade.firstSeed=2} gives
 * other requests.
 */
@Tag("slow")
@Timeout(900)
@EnabledIf(value = "hasEtcd", disabledReason = "etcd is not installed")
class TakeoverIT {
  private static final String DATABASE = "member/snap/db";
  private static final String ROOT = "--user=root:secret";
  private static final String APP = "--user=app:secret";

  @TempDir private Path folder;
  private final List<Member> members = new ArrayList<>();

  static boolean hasEtcd() {
    return Programs.find("etcd").isPresent() && Programs.find("etcdctl").isPresent();
  }

  @AfterEach
  void killAll() {
    members.forEach(Member::close);
  }

  @Test
  void killedMembersGoOnAsEtcdWouldHave() throws Exception {
    plan(3);
    startEtcds(Member.initialCluster(members));
    Member lagging = members.getFirst();
    lagging.stop();
    lagging.startPalisade();
    members.getLast().awaitServing();
    sendRandomRequests(members.getLast());
    lagging.awaitLog("runs there");
    assertThat(lagging.data().resolve("proxy")).doesNotExist();
    long acknowledged = killUnderAWriter(members.getLast());
    for (Member each : members.subList(1, 3)) {
      // With the first database, all writes are only in the log.
      Files.copy(
          lagging.data().resolve(DATABASE),
          each.data().resolve(DATABASE),
          StandardCopyOption.REPLACE_EXISTING);
    }

    for (Member each : members) {
      each.startPalisade();
    }
    members.forEach(Member::awaitServing);
    List<Answer> taken = history(lagging, acknowledged);
    assertThat(revisionOf(lagging)).as("after the first gap").isGreaterThan(1L << 40);
    assertThat(modRevisionOf(lagging, "writer")).isBetween(acknowledged, acknowledged + 1);

    killAll();
    lagging.startEtcd();
    assertThat(lagging.failure()).containsIgnoringCase("invalid datadir");
    for (Member each : members) {
      Files.delete(each.data().resolve("proxy"));
      each.startEtcd();
      assertThat(each.failure()).contains("member/snap");
      DurableFiles.delete(each.data().resolve("member"));
      Files.move(each.data().resolve("outdated-etcd"), each.data().resolve("member"));
    }
    startEtcds();
    List<Answer> expected = history(lagging, acknowledged);
    for (int i = 0; i < expected.size(); i++) {
      assertThat(taken.get(i)).as("answer %d", i).isEqualTo(expected.get(i));
    }
    lagging.startPalisade();
    assertThat(lagging.failure()).contains("etcd has run here too");
  }

  @Test
  void whatEtcdRefusedStaysRefusedAndEtcdStaysOut() throws Exception {
    Member only = plan(1);
    String at = only.address();
    String wal = "--wal-dir=" + folder.resolve("wal");
    startEtcds(wal, "--bcrypt-cost=4");
    for (String command :
        List.of(
            "user add root:secret",
            "user add app:secret",
            "role add app",
            "role grant-permission app readwrite app/ --prefix",
            "user grant-role app app",
            "auth enable")) {
      etcdctl(at, command.split(" "));
    }
    try (Member twin = new Member(folder.resolve("m0"), portOf(at), portOf(only.peerUrl()))) {
      twin.startPalisade(wal);
      assertThat(twin.failure()).contains("etcd is running in this folder");
    }
    only.stop();
    byte[] before = Files.readAllBytes(only.data().resolve(DATABASE));
    startEtcds(wal, "--quota-backend-bytes=120000");
    etcdctl(at, APP, "put", "app/1", "kept");
    etcdctl(at, ROOT, "put", "secret", "kept");
    assertRefused("permission denied", at, APP, "put", "secret", "overwritten");
    assertRefused("permission denied", at, APP, "del", "", "--from-key");
    assertRefused("space exceeded", at, ROOT, "put", "large", "x".repeat(120_000));
    assertRefused("space exceeded", at, ROOT, "put", "small", "x");
    etcdctl(at, APP, "del", "app/1");
    etcdctl(at, ROOT, "alarm", "disarm");
    etcdctl(at, APP, "put", "app/2", "kept");
    List<String> expected = fieldsAt(at);
    only.close();
    Files.write(only.data().resolve(DATABASE), before);

    only.startPalisade(wal);
    only.awaitServing();

    assertThat(fieldsAt(at)).isEqualTo(expected);
    only.startEtcd(wal);
    assertThat(only.failure()).containsIgnoringCase("invalid datadir");
    DurableFiles.delete(only.data().resolve("member"));
    only.startEtcd(wal);
    assertThat(only.failure()).contains("proxy");
    DurableFiles.delete(only.data());
    only.startPalisade(wal);
    assertThat(only.failure()).contains("would serve an empty store");
    only.startEtcd(wal);
    assertThat(only.failure()).contains("wal: ");
  }

  @Test
  void aLearnerComesAlongAndARestoreOfPalisadesFileEndsItsTokens() throws Exception {
    Member voter = plan(2);
    Member learner = members.getLast();
    Path file = folder.resolve("snapshot");
    voter.startEtcd("--snapshot-count=5");
    voter.awaitServing();
    etcdctl(voter.address(), "put", "key", "value");
    etcdctl(
        voter.address(), "member", "add", "m1", "--learner", "--peer-urls=" + learner.peerUrl());
    learner.startEtcd(Member.initialCluster(members), "--initial-cluster-state=existing");
    learner.awaitLog("ready to serve client requests");
    for (Member each : members.reversed()) {
      each.startPalisade();
    }
    voter.awaitServing();
    assertThat(etcdctl(voter.address(), "member", "list"))
        .containsPattern("m1, .*true")
        .containsPattern("m0, .*false");
    assertThat(modRevisionOf(voter, "key")).isEqualTo(2);
    etcdctl(voter.address(), "put", "palisade/fences/job", "holder");
    etcdctl(voter.address(), "snapshot", "save", file.toString());

    killAll();
    for (Member each : members) {
      each.restore(file, members);
      each.startPalisade();
    }
    members.forEach(Member::awaitServing);

    assertThat(revisionOf(voter)).isGreaterThan(1L << 40);
    await().atMost(Duration.ofSeconds(90)).until(() -> revisionOf(voter) == revisionOf(learner));
    assertThat(etcdctl(learner.address(), "get", "key")).contains("value");
    assertThat(etcdctl(learner.address(), "get", "palisade/fences/job")).isEmpty();
  }

  @Test
  void aMajorityOnARestoredFileOfEtcdRepeatsNoRevision() throws Exception {
    Member first = plan(3);
    Path file = folder.resolve("snapshot");
    first.startEtcd();
    first.awaitServing();
    etcdctl(first.address(), "put", "key", "value");
    etcdctl(first.address(), "snapshot", "save", file.toString());
    killAll();

    for (Member each : members.subList(0, 2)) {
      each.restore(file, members);
      each.startPalisade();
    }
    first.awaitServing();
    etcdctl(first.address(), "put", "later", "value");

    assertThat(modRevisionOf(first, "key")).isEqualTo(2);
    assertThat(revisionOf(first)).isGreaterThan(1L << 40);
  }

  private Member plan(int count) throws IOException {
    List<Integer> ports = FreePorts.choose(2 * count, new Random());
    for (int i = 0; i < count; i++) {
      members.add(new Member(folder.resolve("m" + i), ports.get(i), ports.get(count + i)));
    }
    return members.getFirst();
  }

  private static int portOf(String address) {
    return Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
  }

  private void startEtcds(String... flags) throws IOException {
    for (Member each : members) {
      each.startEtcd(flags);
    }
    members.forEach(Member::awaitServing);
  }

  private static void assertRefused(String error, String address, String... words) {
    assertThatThrownBy(() -> etcdctl(address, words)).hasMessageContaining(error);
  }

  private static List<String> fieldsAt(String address) throws Exception {
    return etcdctl(address, ROOT, "get", "", "--from-key", "-w", "fields")
        .lines()
        .filter(line -> !line.matches(".*(ID|Term|\"Revision)\".*"))
        .toList();
  }

  /** Only the first of them compact, so that most of the history can be compared. */
  private static void sendRandomRequests(Member member) {
    try (Endpoint etcd = new GrpcEndpoint(member.address());
        EtcdHistory history = new EtcdHistory(etcd, 1)) {
      Requests requests =
          new Requests(new SplittableRandom(Long.getLong("palisade.firstSeed", 1)), history);
      for (int i = 0; i < 1_500; i++) {
        Message request = requests.next();
        boolean isLeftOut =
            (request instanceof TxnRequest txn && readsThePast(txn))
                || (request instanceof CompactionRequest && i > 300);
        if (!isLeftOut && etcd.call(request) instanceof Answer.Response(Message response)) {
          history.advanceTo(Comparison.revision(response));
        }
      }
    }
  }

  /** The members of etcd may disagree on such a transaction. */
  private static boolean readsThePast(TxnRequest txn) {
    return Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream())
        .anyMatch(
            each ->
                each.getRequestRange().getRevision() != 0 || readsThePast(each.getRequestTxn()));
  }

  /** Returns the revision of the last acknowledged write. */
  private long killUnderAWriter(Member member) throws InterruptedException {
    long before = revisionOf(member);
    AtomicLong acknowledged = new AtomicLong();
    PutRequest put = PutRequest.newBuilder().setKey(Requests.bytes("writer")).build();
    try (Endpoint etcd = new GrpcEndpoint(member.address())) {
      Thread writer =
          Thread.startVirtualThread(
              () -> {
                while (etcd.call(put) instanceof Answer.Response(Message response)) {
                  acknowledged.set(Comparison.revision(response));
                }
              });
      await().atMost(Duration.ofSeconds(90)).until(() -> acknowledged.get() > before + 20);
      killAll();
      writer.join();
    }
    return acknowledged.get();
  }

  private static long revisionOf(Member member) {
    try (Endpoint store = new GrpcEndpoint(member.address())) {
      return Comparison.revision(
          Comparison.must(store, RangeRequest.newBuilder().setKey(Requests.ZERO).build()));
    }
  }

  private static long modRevisionOf(Member member, String key) {
    try (Endpoint store = new GrpcEndpoint(member.address())) {
      RangeRequest get = RangeRequest.newBuilder().setKey(Requests.bytes(key)).build();
      return ((RangeResponse) Comparison.must(store, get)).getKvs(0).getModRevision();
    }
  }

  /** The leases, and all keys at every revision up to this one. */
  private static List<Answer> history(Member member, long last) {
    try (Endpoint store = new GrpcEndpoint(member.address())) {
      RangeRequest.Builder all =
          RangeRequest.newBuilder().setKey(Requests.ZERO).setRangeEnd(Requests.ZERO);
      return LongStream.rangeClosed(0, last)
          .<Message>mapToObj(
              revision ->
                  revision == 0
                      ? LeaseLeasesRequest.getDefaultInstance()
                      : all.setRevision(revision).build())
          .map(store::call)
          .map(KnownDifferences::normalize)
          .map(TakeoverIT::withoutHeader)
          .toList();
    }
  }

  private static Answer withoutHeader(Answer answer) {
    return answer instanceof Answer.Response(Message response)
        ? new Answer.Response(
            response.toBuilder()
                .clearField(response.getDescriptorForType().findFieldByName("header"))
                .build())
        : answer;
  }
}
