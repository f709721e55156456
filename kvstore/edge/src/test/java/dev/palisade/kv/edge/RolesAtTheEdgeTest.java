package dev.palisade.kv.edge;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.palisade.kv.access.Proof;
import dev.palisade.kv.edge.watch.TestWatcher;
import dev.palisade.proto.kv.AccessCredential;
import dev.palisade.proto.kv.AccessPrincipal;
import dev.palisade.proto.kv.AccessRange;
import dev.palisade.proto.kv.AccessRole;
import dev.palisade.proto.kv.AccessRule;
import dev.palisade.proto.kv.ChangeAccessRequest;
import dev.palisade.proto.kv.CompactRequest;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.FenceHistoryRequest;
import dev.palisade.proto.kv.GetRequest;
import dev.palisade.proto.kv.GrantLeaseRequest;
import dev.palisade.proto.kv.GrantRequest;
import dev.palisade.proto.kv.Guard;
import dev.palisade.proto.kv.ListAccessRequest;
import dev.palisade.proto.kv.ListPlacesRequest;
import dev.palisade.proto.kv.ObserveRequest;
import dev.palisade.proto.kv.Once;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.PrincipalCredential;
import dev.palisade.proto.kv.ProtectRequest;
import dev.palisade.proto.kv.RenewLeasesRequest;
import dev.palisade.proto.kv.Result;
import dev.palisade.proto.kv.SetQuotaRequest;
import dev.palisade.proto.kv.WatchItem;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the leader does for a caller before the log decides whether the caller may do it. */
class RolesAtTheEdgeTest {
  private OneNode node;
  private TestClient root;
  private long lastId;

  @BeforeEach
  void enforceRoles() throws IOException {
    enforceRolesOn(OneNode.leading());
  }

  private void enforceRolesOn(OneNode leader) throws IOException {
    node = leader;
    root = new TestClient(node, new Proof.Certificate("root"));
    add("root", "root");
    run(root, change(ChangeAccessRequest.newBuilder().setEnforce(true)));
    AccessRange all = AccessRange.newBuilder().setFrom(ByteString.EMPTY).build();
    AccessRule rule = AccessRule.newBuilder().addVerbs("watch").setKeys(all).build();
    run(
        root,
        change(
            ChangeAccessRequest.newBuilder()
                .setPutRole(AccessRole.newBuilder().setName("watcher").addRules(rule))));
    add("eve", "watcher");
  }

  private void add(String name, String role) throws IOException {
    run(
        root,
        change(
            ChangeAccessRequest.newBuilder()
                .setPutPrincipal(AccessPrincipal.newBuilder().setName(name).addRoles(role))));
    run(
        root,
        change(
            ChangeAccessRequest.newBuilder()
                .setAddCredential(
                    PrincipalCredential.newBuilder()
                        .setPrincipal(name)
                        .setCredential(AccessCredential.newBuilder().setCertificate(name)))));
  }

  private static Operation.Builder change(ChangeAccessRequest.Builder change) {
    return Operation.newBuilder().setChangeAccess(change);
  }

  private Result run(TestClient client, Operation.Builder operation) throws IOException {
    client.send(operation.setId(++lastId));
    node.settle();
    node.settle();
    return client.results.getLast();
  }

  /** Starts watches of keys of this length on a new connection; returns the refusals. */
  private List<String> watch(String principal, int count, int keyBytes) throws IOException {
    TestWatcher watcher = new TestWatcher(node, new Proof.Certificate(principal));
    for (int id = 1; id <= count; id++) {
      watcher.start(TestWatcher.key(id, "k".repeat(keyBytes), 0));
    }
    node.settle();
    return watcher.items.stream()
        .filter(WatchItem::hasEnded)
        .map(item -> item.getEnded().getMessage())
        .toList();
  }

  @Test
  void aPrincipalLeavesAFifthOfTheWatchesToOthers() throws IOException {
    for (int connection = 0; connection < 4; connection++) {
      assertThat(watch("eve", 2_000, 1)).isEmpty();
    }

    assertThat(watch("eve", 1, 1)).singleElement().asString().contains("'eve' has its share");
    assertThat(watch("root", 1_000, 1)).isEmpty();
  }

  @Test
  void aPrincipalLeavesRoomForTheKeysThatOthersWatch() throws IOException {
    assertThat(watch("eve", 1_100, 1_000))
        .isNotEmpty()
        .allMatch(why -> why.contains("'eve' has its share"));

    assertThat(watch("root", 50, 1_000)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"root", "eve"})
  void onlyTheWaitingRenewalOfAPermittedCallerHoldsALease(String caller) throws IOException {
    Operation.Builder operation = Operation.newBuilder();
    operation.getGrantLeaseBuilder().setTtlMillis(1_000);
    long lease = run(root, operation).getGrantLease().getLease();
    operation.getRenewLeasesBuilder().addLeases(lease);
    new TestClient(node, new Proof.Certificate(caller)).send(operation);

    node.sleep(2_000);
    node.pass(10);

    assertThat(node.ownership().lease(lease) != null).isEqualTo(caller.equals("root"));
  }

  /** With a session, the log decides: it may have the answer to an earlier attempt. */
  @Test
  void nobodyCompactsTheHistoryWithoutTheRightToIt() throws IOException {
    long first = run(root, TestClient.put(0, "a", "1")).getPut().getRevision();
    for (int i = 0; i < 25; i++) {
      root.sendPuts(1_000 + 100 * i, 100);
      node.settle();
    }
    long last = run(root, TestClient.put(0, "a", "2")).getPut().getRevision();
    assertThat(last).isGreaterThan(first + 2_000);

    TestClient eve = new TestClient(node, new Proof.Certificate("eve"));
    Result denied =
        run(
            eve,
            Operation.newBuilder()
                .setOnce(Once.newBuilder().setSession(1).setSequence(1))
                .setCompact(CompactRequest.newBuilder().setRevision(last)));

    assertThat(denied.hasError()).isTrue();
    GetRequest past =
        GetRequest.newBuilder().setKey(copyFromUtf8("a")).setAtRevision(first).build();
    assertThat(run(root, Operation.newBuilder().setGet(past)).getGet().getKv().getValue())
        .isEqualTo(copyFromUtf8("1"));
  }

  @Test
  void aWatchNeverShowsAChangeThatIsLaterThanTheLossOfItsRight() throws IOException {
    TestWatcher eve = new TestWatcher(node, new Proof.Certificate("eve"));
    eve.start(TestWatcher.key(1, "a", 0));
    node.settle();
    run(root, TestClient.put(0, "a", "1"));

    run(root, change(ChangeAccessRequest.newBuilder().setDropRole("watcher")));
    run(root, TestClient.put(0, "a", "2")); // Before the next periodic check.

    assertThat(eve.of(1)).last().isEqualTo("ended NOT_ALLOWED");
    assertThat(eve.of(1)).noneMatch(each -> each.contains("a=2")).anyMatch(e -> e.contains("a=1"));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 1 << 20})
  void aWatchThatCatchesUpFromMemoryOrTheStoreShowsNothingAfterTheLossOfItsRight(int bytes)
      throws IOException {
    TestWatcher eve = new TestWatcher(node, new Proof.Certificate("eve"));
    eve.start(TestWatcher.key(1, "a", 0));
    node.settle();
    eve.takes = false;
    run(root, TestClient.put(0, "a", "1".repeat(bytes)));

    root.send(change(ChangeAccessRequest.newBuilder().setDropRole("watcher")).setId(++lastId));
    root.send(TestClient.put(++lastId, "a", "2"));
    node.replicaTurn();
    node.finishWrites(); // The watches have not heard of it yet.
    eve.takes = true;
    eve.stream.ready();
    node.settle();

    assertThat(eve.of(1)).endsWith("ended NOT_ALLOWED").noneMatch(each -> each.contains("a=2"));
  }

  @Test
  void aWatchEndsWithItsRightAlsoWhenNothingChangesAndDoesNotStartAgain() throws IOException {
    TestWatcher eve = new TestWatcher(node, new Proof.Certificate("eve"));
    eve.start(TestWatcher.key(1, "a", 0));
    node.settle();

    run(root, change(ChangeAccessRequest.newBuilder().setDropRole("watcher")));
    node.pass(20);
    eve.start(TestWatcher.key(2, "a", 0));
    node.settle();

    assertThat(eve.of(1)).endsWith("ended NOT_ALLOWED");
    assertThat(eve.of(2)).containsExactly("ended NOT_ALLOWED");
  }

  @Test
  void aRenewalThatTheLogDeniesIsNotAnsweredAsASuccess() throws IOException {
    add("bob", "root");
    TestClient bob = new TestClient(node, new Proof.Certificate("bob"));
    long lease =
        run(
                bob,
                Operation.newBuilder()
                    .setGrantLease(GrantLeaseRequest.newBuilder().setTtlMillis(10_000)))
            .getGrantLease()
            .getLease();
    node.pass(5_100); // Half of its time is over and noted, so a renewal goes through the log.

    root.send(change(ChangeAccessRequest.newBuilder().setDropPrincipal("bob")).setId(++lastId));
    bob.send(
        Operation.newBuilder()
            .setRenewLeases(RenewLeasesRequest.newBuilder().addLeases(lease))
            .setId(++lastId));
    node.confirmAndPropose();
    node.settle();

    assertThat(bob.results.getLast().getOutcomeCase()).isEqualTo(Result.OutcomeCase.ERROR);
  }

  /** The list can be long, and the applier has writes to apply. */
  @Test
  void theApplierDoesNotMakeTheListOfRoles() throws IOException {
    int before = root.results.size();
    ListAccessRequest all = ListAccessRequest.getDefaultInstance();
    root.send(Operation.newBuilder().setListAccess(all).setId(++lastId));
    for (int i = 0; i < 4; i++) {
      node.confirmAndPropose();
      node.clientsTurn();
    }
    assertThat(root.results).hasSize(before);

    node.settle();

    assertThat(root.results.getLast().getListAccess().getPrincipalsList())
        .extracting(AccessPrincipal::getName)
        .containsExactly("eve", "root");
  }

  @Test
  void aCallThatWaitsEndsWhenItsPrincipalLosesTheRightToIt() throws IOException {
    add("bob", "root");
    TestClient bob = new TestClient(node, new Proof.Certificate("bob"));
    ObserveRequest.Builder observe =
        ObserveRequest.newBuilder().setLock("chief").setAtMostMillis(50_000);
    bob.send(Operation.newBuilder().setId(1).setTimeoutMillis(60_000).setObserve(observe));
    node.pass(100);
    assertThat(bob.results).isEmpty();

    run(root, change(ChangeAccessRequest.newBuilder().setDropPrincipal("bob")));
    node.pass(20);

    assertThat(bob.results)
        .extracting(result -> result.getError().getCode())
        .containsExactly(ErrorCode.UNKNOWN_CALLER);
  }

  @Test
  void nobodyKeepsALeaseAliveWithoutTheRightToIt() throws IOException {
    GrantLeaseRequest.Builder grant = GrantLeaseRequest.newBuilder().setTtlMillis(1_000);
    long lease = run(root, Operation.newBuilder().setGrantLease(grant)).getGrantLease().getLease();
    node.pass(900);

    RenewLeasesRequest.Builder renewal = RenewLeasesRequest.newBuilder().addLeases(lease);
    TestClient eve = new TestClient(node, new Proof.Certificate("eve"));
    Result denied = run(eve, Operation.newBuilder().setRenewLeases(renewal));

    assertThat(denied.getError().getCode()).isEqualTo(ErrorCode.NOT_ALLOWED);
    node.pass(200);
    assertThat(node.ownership().lease(lease)).isNull();
  }

  @Test
  void aLeaseOfAPrincipalThatLostItsRoleEndsAtItsOwnTime() throws IOException {
    add("bob", "root");
    TestClient bob = new TestClient(node, new Proof.Certificate("bob"));
    GrantLeaseRequest.Builder grant = GrantLeaseRequest.newBuilder().setTtlMillis(10_000);
    long lease = run(bob, Operation.newBuilder().setGrantLease(grant)).getGrantLease().getLease();

    run(root, change(ChangeAccessRequest.newBuilder().setDropPrincipal("bob")));

    node.pass(9_900);
    assertThat(node.ownership().lease(lease)).isNotNull();
    node.pass(200);
    assertThat(node.ownership().lease(lease)).isNull();
  }

  @Test
  void aDenialOfARepeatedPutDoesNotClaimThatItWasNotApplied() throws IOException {
    add("bob", "root");
    TestClient bob = new TestClient(node, new Proof.Certificate("bob"));
    long session = run(bob, TestClient.openSession(0, 60_000)).getOpenSession().getSession();
    run(bob, putOnce(session, 1));

    // The leader admits this one before it has applied the change; the log denies it.
    root.send(change(ChangeAccessRequest.newBuilder().setDropPrincipal("bob")).setId(++lastId));
    Error byTheLog = run(bob, putOnce(session, 1)).getError();
    Error byTheLeader = run(bob, putOnce(session, 1)).getError();
    Error ofANewPut = run(bob, TestClient.put(0, "a", "1")).getError();

    assertThat(List.of(byTheLog, byTheLeader, ofANewPut))
        .allMatch(error -> error.getCode() == ErrorCode.UNKNOWN_CALLER)
        .extracting(Error::getOutcome)
        .containsExactly(Error.Outcome.UNKNOWN, Error.Outcome.UNKNOWN, Error.Outcome.REFUSED);
  }

  private static Operation.Builder putOnce(long session, long sequence) {
    return TestClient.put(0, "a", "1")
        .setOnce(Once.newBuilder().setSession(session).setSequence(sequence));
  }

  @Test
  void aWatchWithoutReadContinuesButDoesNotReachBehindItsRight() throws IOException {
    enforceRolesOn(OneNode.atTheNewestLevel());
    long before = run(root, TestClient.put(0, "a", "1")).getPut().getRevision();
    add("bob", "watcher");
    run(root, TestClient.put(0, "a", "2"));
    TestWatcher bob = new TestWatcher(node, new Proof.Certificate("bob"));

    bob.start(TestWatcher.key(1, "a", before), TestWatcher.key(2, "a", before + 1));
    node.pass(100);

    assertThat(bob.of(1)).containsExactly("ended NOT_ALLOWED");
    assertThat(bob.of(2)).anyMatch(each -> each.contains("a=2"));
  }

  @Test
  void noAnswerNamesAParentThatItsCallerMayNotSee() throws IOException {
    TestClient bob = ownerOfJobs();
    GrantRequest.Builder grant = GrantRequest.newBuilder().setFence("payroll");
    long parent = run(root, Operation.newBuilder().setGrant(grant)).getGrant().getToken();
    Guard ofParent = Guard.newBuilder().setFence("payroll").setToken(parent).build();
    grant.setFence("jobs").setParent(ofParent);
    long child = run(root, Operation.newBuilder().setGrant(grant)).getGrant().getToken();
    run(root, Operation.newBuilder().setGrant(GrantRequest.newBuilder().setFence("payroll")));
    Guard ofChild = Guard.newBuilder().setFence("jobs").setToken(child).build();
    Operation.Builder put = TestClient.put(0, "jobs", "1");
    put.getPutBuilder().addGuards(ofChild);
    List<Operation.Builder> operations =
        List.of(
            put,
            Operation.newBuilder().setListPlaces(ListPlacesRequest.newBuilder().setLock("jobs")),
            Operation.newBuilder()
                .setFenceHistory(FenceHistoryRequest.newBuilder().setFence("jobs")));
    TestWatcher watcher = new TestWatcher(node, new Proof.Certificate("bob"));

    for (Operation.Builder operation : operations) {
      assertThat(run(root, operation)).asString().contains("payroll");
      assertThat(run(bob, operation)).asString().contains("jobs").doesNotContain("payroll");
    }
    watcher.start(TestWatcher.key(1, "jobs", 0).addUntilFenced(ofChild));
    Result replaced =
        run(bob, Operation.newBuilder().setGrant(GrantRequest.newBuilder().setFence("jobs")));

    assertThat(watcher.of(1)).containsExactly("ended FENCED");
    assertThat(watcher.items.toString()).doesNotContain("payroll");
    assertThat(replaced.getGrant().getPrevious().getCurrentToken()).isEqualTo(child);
    assertThat(replaced).asString().doesNotContain("payroll");
  }

  @Test
  void aRefusalNamesNoForeignFenceAndNoUsageOfOthers() throws IOException {
    TestClient bob = ownerOfJobs();
    run(root, TestClient.put(0, "payroll", "1"));
    run(root, Operation.newBuilder().setSetQuota(SetQuotaRequest.newBuilder().setLimitBytes(9)));
    assertThat(run(root, TestClient.put(0, "jobs", "1")).getError().getOverQuota().getUsedBytes())
        .isPositive();
    Error overQuota = run(bob, TestClient.put(0, "jobs", "1")).getError();
    run(root, Operation.newBuilder().setGrant(GrantRequest.newBuilder().setFence("payroll")));
    ProtectRequest.Builder protect =
        ProtectRequest.newBuilder().setPrefix(copyFromUtf8("jobs")).setFence("payroll");
    run(root, Operation.newBuilder().setProtect(protect));
    Error unguarded = run(bob, TestClient.put(0, "jobs", "1")).getError();

    assertThat(overQuota.getCode()).isEqualTo(ErrorCode.OVER_QUOTA);
    assertThat(overQuota).asString().doesNotContain("used", "limit_bytes");
    assertThat(unguarded.getCode()).isEqualTo(ErrorCode.UNGUARDED);
    assertThat(unguarded).asString().doesNotContain("payroll");
  }

  /** Bob, who may use the keys and the fences that begin with "jobs". */
  private TestClient ownerOfJobs() throws IOException {
    AccessRange jobs =
        AccessRange.newBuilder().setFrom(copyFromUtf8("jobs")).setTo(copyFromUtf8("jobt")).build();
    AccessRule.Builder rule =
        AccessRule.newBuilder()
            .addAllVerbs(List.of("write", "watch", "fence.grant"))
            .setKeys(jobs)
            .setFences(jobs);
    AccessRole.Builder role = AccessRole.newBuilder().setName("jobs").addRules(rule);
    run(root, change(ChangeAccessRequest.newBuilder().setPutRole(role)));
    add("bob", "jobs");
    return new TestClient(node, new Proof.Certificate("bob"));
  }

  @Test
  void aWatchShowsOnlyTokensOfFencesThatItsCallerMaySee() throws IOException {
    TestWatcher eve = new TestWatcher(node, new Proof.Certificate("eve"));
    TestWatcher admin = new TestWatcher(node, new Proof.Certificate("root"));
    eve.start(TestWatcher.key(1, "a", 0));
    admin.start(TestWatcher.key(1, "a", 0));
    node.settle();
    GrantRequest.Builder grant = GrantRequest.newBuilder().setFence("payroll").setHolder("h");
    long token = run(root, Operation.newBuilder().setGrant(grant)).getGrant().getToken();
    Operation.Builder put = TestClient.put(0, "a", "1");
    put.getPutBuilder().addGuards(Guard.newBuilder().setFence("payroll").setToken(token));

    run(root, put);

    assertThat(admin.items.getLast().getRevision().getTokensList()).hasSize(1);
    assertThat(eve.items.getLast().getRevision().getEventsList()).hasSize(1);
    assertThat(eve.items.getLast().getRevision().getTokensList()).isEmpty();
  }

  @Test
  void aCallerByCommonNameWrites() throws IOException {
    Proof named = new Proof.Certificate("CN=root", "root");

    enforceRolesOn(OneNode.atTheNewestLevel());
    assertThat(run(new TestClient(node, named), TestClient.put(0, "a", "1")).hasPut()).isTrue();
  }
}
