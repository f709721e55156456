package dev.palisade.system.languages;

import static dev.palisade.system.languages.Worker.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.palisade.cli.Run;
import dev.palisade.client.AcquireOptions;
import dev.palisade.client.KeyRange;
import dev.palisade.client.KeyValue;
import dev.palisade.client.LockHandle;
import dev.palisade.client.PalisadeClient;
import dev.palisade.harness.internal.programs.Programs;
import dev.palisade.internal.tls.TlsFolder;
import dev.palisade.kv.edge.wire.WireErrors;
import dev.palisade.kv.etcd.auth.AuthError;
import dev.palisade.kv.etcd.call.EtcdErrors;
import dev.palisade.system.ProcessCluster;
import dev.palisade.system.differential.RealEtcd;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The files of docs/build/other-languages.md, in the same scenarios against three real nodes. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(1500)
class FencedWorkersIT {
  private static final String LOCK = "locks/payroll";
  private static final String STALE_WRITE = "the stale write must not land";
  private static final int SHORT_TTL = 5;

  /** No turn polls within the patience of a test, so only a watch can tell it of a change. */
  private static final int LONG_TTL = 1000;

  @TempDir private static Path folder = Path.of("");

  private final Map<Language, Project> projects = new EnumMap<>(Language.class);
  private final List<AutoCloseable> started = new ArrayList<>();
  private final ProcessCluster store;
  private final PalisadeClient client;

  FencedWorkersIT() throws Exception {
    store = ProcessCluster.create(3).keepLeader().start();
    client = store.client();
  }

  @BeforeAll
  void protectThePayroll() {
    protect("");
  }

  @AfterEach
  void stopWorkers() throws Exception {
    while (!started.isEmpty()) {
      started.removeLast().close();
    }
    client.leases().list().forEach(each -> client.leases().revoke(each.lease()));
  }

  @AfterAll
  void stopStore() {
    client.close();
    store.close();
  }

  @Test
  void aFormerHolderCannotWrite() throws Exception {
    assertFenced(Language.PYTHON);
  }

  @Test
  @Tag("long")
  void aFormerHolderCannotWriteInNode() throws Exception {
    assertFenced(Language.NODE);
  }

  /** Go's client takes minutes to compile. */
  @Test
  @Tag("slow")
  void aFormerHolderCannotWriteInGo() throws Exception {
    assertFenced(Language.GO);
  }

  private void assertFenced(Language language) throws Exception {
    pausedHolder(project(language));
    secondTurn(project(language));
    turnBetweenNativeHolders(project(language));
  }

  private void turnBetweenNativeHolders(Project project) throws Exception {
    AcquireOptions natively = AcquireOptions.ttl(Duration.ofSeconds(LONG_TTL));
    Worker worker = worker(project, store.etcdEndpoints());
    LockHandle first = client.locks().acquire("both", natively);
    assertThat(worker.ask("a lock both %d 5".formatted(LONG_TTL))).contains("native lock 'both'");
    await().atMost(PATIENCE).until(() -> client.locks().queue("both").waiting() == 0);
    worker.send("b lock both %d 100".formatted(LONG_TTL));
    await().atMost(PATIENCE).until(() -> client.locks().queue("both").waiting() == 1);
    CompletableFuture<LockHandle> third = client.locks().acquireAsync("both", natively);
    await().atMost(PATIENCE).until(() -> client.locks().queue("both").waiting() == 2);

    first.close();
    long second = worker.token();
    assertThat(third).isNotDone();
    worker.does("b release");

    try (LockHandle last = third.join()) {
      assertThat(second).isStrictlyBetween(first.token().token(), last.token().token());
    }
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource
  void aProofThatIsReadAgainLetsAStaleWriteLand(Language language) throws Exception {
    Project broken = Project.build(language, language.brokenLock(), address(), folder);

    assertThatThrownBy(() -> pausedHolder(broken)).hasMessageContainingAll(STALE_WRITE, "\"late\"");
    stopWorkers();
    assertThatThrownBy(() -> secondTurn(broken)).hasMessageContainingAll(STALE_WRITE, "\"late\"");
  }

  private void pausedHolder(Project project) throws Exception {
    Worker paused = worker(project, store.etcdEndpoints());
    Worker next = worker(project, store.etcdEndpoints());
    long first = lock(paused, "a", SHORT_TTL);
    paused.does("a put payroll/state early");

    paused.signal("STOP");
    long second = lock(next, "b", LONG_TTL);
    next.does("b put payroll/state current");
    paused.signal("CONT");

    assertThat(second).isGreaterThan(first);
    assertThat(paused.ask("a work 100")).startsWith("lost ");
    assertIsDeposed(paused, second);
    next.does("b release");
  }

  private void secondTurn(Project project) throws Exception {
    Worker worker = worker(project, store.etcdEndpoints());
    lock(worker, "a", LONG_TTL);
    worker.does("a put payroll/draft early");
    worker.does("a release");
    long second = lock(worker, "b", LONG_TTL);
    worker.does("b move payroll/draft payroll/state current");

    assertIsDeposed(worker, second);
    worker.does("a release");
    worker.does("b delete payroll/state");
    assertThat(client.get("payroll/draft").kv()).isEmpty();
    assertThat(client.get("payroll/state").kv()).isEmpty();
  }

  private void assertIsDeposed(Worker worker, long successor) throws IOException {
    String put = worker.ask("a put payroll/state late");
    assertThat(client.get("payroll/state").text().orElseThrow())
        .as(STALE_WRITE)
        .isEqualTo("current");
    assertThat(
            List.of(
                put,
                worker.ask("a delete payroll/state"),
                worker.ask("a move payroll/state payroll/old late")))
        .containsOnly(
            "lost lock 'locks/payroll' is lost, stop working: b holds it with token " + successor);
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource
  void workOutlastsTheTimeToLiveAndSoDoesAWait(Language language) throws Exception {
    Worker holder = worker(language);
    Worker waiter = worker(language);
    lock(holder, "a", SHORT_TTL);
    long place = enqueue(waiter, "b", SHORT_TTL).createRevision();

    holder.does("a work " + 2 * SHORT_TTL);

    holder.does("a put payroll/state done");
    assertThat(waiter.hasAnswered()).isFalse();
    holder.does("a release");
    assertThat(waiter.token()).isEqualTo(place);
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource
  void aWaitThatIsGivenUpLeavesNothing(Language language) throws Exception {
    Worker worker = worker(language);
    long token = lock(worker, "a", LONG_TTL);

    assertThat(worker.ask("b lock locks/payroll 1000 3"))
        .startsWith("timeout gave up on lock 'locks/payroll': a holds it with token " + token);
    await("its lease ends").atMost(PATIENCE).until(() -> client.leases().list().size() == 1);
    assertThat(queue()).map(KeyValue::createRevision).containsExactly(token);
  }

  /** Go's wait is a context, which allows no call once it has ended. */
  @Tag("slow")
  @ParameterizedTest
  @EnumSource(names = {"PYTHON", "NODE"})
  void aWaitOfZeroTakesAFreeLock(Language language) throws Exception {
    Worker worker = worker(language);

    await("a try succeeds")
        .atMost(PATIENCE)
        .until(() -> worker.ask("a lock locks/payroll 10 0").startsWith("token "));
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource
  void aSilentStoreHoldsUpNoWaitNoReleaseAndNoExit(Language language) throws Exception {
    MutingRelay relay = closeLater(new MutingRelay(address()));
    Worker worker = worker(project(language), relay.addresses());
    lock(worker, "a", LONG_TTL);
    worker.send("queued lock locks/payroll 1000 10");
    awaitPlaceAfter(1);

    relay.mute();

    assertThat(worker.answer()).startsWith("timeout ");
    assertThat(worker.ask("unheard lock locks/payroll 1000 1")).startsWith("timeout ");
    worker.does("a release");
    worker.finish();
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource
  void answersThatTakeOverAQuarterOfTheTimeToLiveCostNoLock(Language language) throws Exception {
    MutingRelay relay = closeLater(new MutingRelay(address(), Duration.ofMillis(3_200)));
    Worker worker = worker(project(language), relay.addresses());

    lock(worker, "a", 12);

    worker.does("a work 13");
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource
  void aGrantMayTakeLongerThanTheTimeToLive(Language language) throws Exception {
    MutingRelay relay = closeLater(new MutingRelay(address()));
    Worker worker = worker(project(language), relay.addresses());
    relay.mute();
    askForTheLock(worker, "a", SHORT_TTL);
    Worker impatient = worker(project(language), relay.addresses());
    assertThat(impatient.ask("b lock other 5 7")).startsWith("timeout ");

    relay.reconnect();

    assertThat(worker.token()).isPositive();
    worker.does("a put payroll/state done");
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource
  void onlyWhatWasCertainlyNotAppliedIsARefusal(Language language) throws Exception {
    RefusingStore refusing = closeLater(new RefusingStore());
    Worker worker = worker(project(language), refusing.addresses());
    StatusRuntimeException full = EtcdErrors.of(WireErrors.diskFull("it is full", 60_000));
    List<StatusRuntimeException> passing =
        List.of(
            EtcdErrors.of(WireErrors.overloaded("it is busy")),
            EtcdErrors.own(Status.RESOURCE_EXHAUSTED, "all connections are in use"),
            EtcdErrors.noLeader(),
            EtcdErrors.of(WireErrors.stopping()),
            EtcdErrors.of(WireErrors.repairing()),
            AuthError.tooManyPasswords());
    List<StatusRuntimeException> unclear =
        List.of(
            EtcdErrors.timedOut(),
            EtcdErrors.own(Status.UNAVAILABLE, "the client read nothing of a message"),
            Status.RESOURCE_EXHAUSTED
                .withDescription("Received message larger than max (5 vs. 4)")
                .asRuntimeException());

    refusing.failNextPut(full);
    assertThat(worker.ask("a lock locks/payroll 1000 1000")).matches("error .*space exceeded.*");
    passing.forEach(refusing::failNextPut);
    unclear.forEach(refusing::failNextPut);
    lock(worker, "a", LONG_TTL);

    assertWritesEndAs("error", List.of(full), refusing, worker);
    passing.forEach(refusing::failNextPut);
    worker.does("a put payroll/state repeated");
    assertWritesEndAs("unknown", unclear, refusing, worker);
    worker.does("a put payroll/state done");

    lock(worker, "b", SHORT_TTL);
    Collections.nCopies(1_000, EtcdErrors.noLeader()).forEach(refusing::failNextPut);
    assertThat(worker.ask("b put payroll/state lasting")).matches("error .*no leader.*");
  }

  private static void assertWritesEndAs(
      String kind, List<StatusRuntimeException> failures, RefusingStore refusing, Worker worker)
      throws IOException {
    for (StatusRuntimeException each : failures) {
      refusing.failNextPut(each);
      assertThat(worker.ask("a put payroll/state refused"))
          .startsWith(kind)
          .contains(each.getStatus().getDescription());
    }
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource
  void turnsThatAreNotReleasedLetTheirProcessExit(Language language) throws Exception {
    Worker worker = worker(language);
    lock(worker, "a", SHORT_TTL);
    worker.does("a work 1");
    assertThat(worker.ask("b lock other 1000 1000")).startsWith("token ");

    worker.finish();

    await("the lock is free").atMost(PATIENCE).until(() -> queue().isEmpty());
  }

  @Test
  @Tag("long")
  void aForkedChildCanNeitherUseNorEndATurn() throws Exception {
    Worker worker = worker(Language.PYTHON);
    lock(worker, "a", LONG_TTL);

    for (String line : List.of("a put payroll/state child", "a work 1", "b lock other 10 1")) {
      assertThat(worker.ask("fork " + line)).matches("error cannot use lock .* after a fork.*");
    }
    worker.does("fork a release");

    worker.does("a put payroll/state parent");
  }

  /** A release races with the first renewal of its turn, so one turn shows nothing. */
  @Tag("slow")
  @ParameterizedTest
  @EnumSource
  void shortTurnsLogNoFailure(Language language) throws Exception {
    Worker worker = worker(language);

    for (int turn = 0; turn < 100; turn++) {
      askForTheLock(worker, "a", LONG_TTL);
      worker.send("a release");
      assertThat(worker.token()).isPositive();
      assertThat(worker.answer()).isEqualTo("ok");
    }

    assertThat(worker.log()).isEmpty();
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource
  void aKilledLeaderCostsNeitherTheLockNorThePlaceInItsQueue(Language language) throws Exception {
    Worker holder = worker(language);
    Worker waiter = worker(language);
    lock(holder, "a", 30);
    long place = enqueue(waiter, "b", 30).createRevision();

    started.add(store::start);
    store.cluster().kill(store.awaitLeader());

    await("a write succeeds")
        .atMost(PATIENCE)
        .until(
            () -> {
              String answer = holder.ask("a put payroll/state done");
              assertThat(answer).matches("ok|unknown .*");
              return answer.equals("ok");
            });
    holder.does("a work 30");
    assertThat(waiter.hasAnswered()).isFalse();
    holder.does("a release");
    assertThat(waiter.token()).isEqualTo(place);
    waiter.does("b put payroll/state next");
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource
  void aWriteWhoseAnswerIsLostIsUnknownAndNotRepeated(Language language) throws Exception {
    MutingRelay relay = closeLater(new MutingRelay(address()));
    Worker worker = worker(project(language), relay.addresses());
    String key = "payroll/" + language;
    lock(worker, "a", LONG_TTL);

    relay.mute();
    worker.send("a put " + key + " once");
    await("it is applied").atMost(PATIENCE).until(() -> client.get(key).kv().isPresent());
    relay.reconnect();

    assertThat(worker.answer()).startsWith("unknown the write may or may not be applied: ");
    worker.does("a work 0");
    worker.does("a put payroll/state next");
    assertThat(client.get(key).kv()).map(KeyValue::version).contains(1L);
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource
  void aHolderThatIsCutOffStopsByItsOwnClock(Language language) throws Exception {
    MutingRelay relay = closeLater(new MutingRelay(address()));
    Worker worker = worker(project(language), relay.addresses());
    lock(worker, "a", SHORT_TTL);

    relay.mute();

    assertThat(worker.ask("a work 100")).matches("lost .* no answer within its time to live.*");
    worker.does("a release");
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource
  void aWaiterSurvivesABrokenWatchAndACompaction(Language language) throws Exception {
    MutingRelay relay = closeLater(new MutingRelay(address()));
    Worker holder = worker(language);
    Worker waiter = worker(project(language), relay.addresses());
    lock(holder, "a", LONG_TTL);
    long place = enqueue(waiter, "b", LONG_TTL).createRevision();

    relay.mute();
    holder.does("a release");
    client.compact(client.put("other", "change").revision());
    relay.reconnect();

    assertThat(waiter.token()).isEqualTo(place);
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource
  void aDeletedKeyOrARevokedLeaseEndsATurnOrAWait(Language language) throws Exception {
    Worker worker = worker(language);
    lock(worker, "a", LONG_TTL);
    client.leases().revoke(enqueue(worker, "waiter", SHORT_TTL).lease());
    assertThat(worker.answer()).matches("lost .* a holds it .*");

    client.delete(queue().getFirst().key());
    assertThat(worker.ask("a work 100")).matches("lost .* nobody holds it");

    lock(worker, "b", LONG_TTL);
    client.leases().revoke(queue().getFirst().lease());
    assertThat(worker.ask("b work 100")).matches("lost .* nobody holds it");
  }

  @Test
  @Tag("slow")
  void theLanguagesAndEtcdctlShareOneQueue() throws Exception {
    assumeTrue(Programs.find("etcdctl").isPresent(), "etcdctl is not installed");
    List<Worker> waiters = new ArrayList<>();
    Process first = enqueueEtcdctl();
    for (Language language : Language.values()) {
      waiters.add(worker(language));
      KeyValue place = enqueue(waiters.getLast(), "a", LONG_TTL);
      assertThat(place.key().asText()).isEqualTo("%s/%x", LOCK, place.lease());
    }
    Process last = enqueueEtcdctl();

    assertThat(waiters.getFirst().hasAnswered()).isFalse();
    first.destroy();
    while (!waiters.isEmpty()) {
      Worker holder = waiters.removeFirst();
      assertThat(holder.token()).isEqualTo(queue().getFirst().createRevision());
      holder.does("a put payroll/state mine");
      for (Worker waiter : waiters) {
        assertThat(waiter.hasAnswered()).isFalse();
      }
      assertThat(last.getInputStream().available()).isZero();
      holder.does("a release");
    }
    await("etcdctl prints its key")
        .atMost(PATIENCE)
        .until(() -> last.getInputStream().available() > 0);
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource
  void aRestoreEndsTheTurnThoughItsKeyIsStillThere(Language language) throws Exception {
    ProcessCluster restored = closeLater(ProcessCluster.create(1));
    MutingRelay relay = closeLater(new MutingRelay(address()));
    Worker worker = worker(project(language), relay.addresses());
    long before = lock(worker, "a", LONG_TTL);
    palisade(store, "snapshot", "save", language + ".backup");
    restored.restore(Run.in(folder), language + ".backup");
    relay.leadTo(restored.start().etcdEndpoints().getFirst());

    await()
        .atMost(PATIENCE)
        .untilAsserted(
            () ->
                assertThat(worker.ask("a put payroll/state late"))
                    .matches("lost .*palisade: unguarded.*"));
    assertThat(worker.ask("a work 100")).startsWith("lost ");
    worker.does("a release");
    assertThat(lock(worker, "b", LONG_TTL)).isGreaterThan(before);
    worker.does("b put payroll/state current");
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource(names = {"GO", "NODE"})
  void aNamespaceAppliesToTheLockAndToTheWrites(Language language) throws Exception {
    protect("app/");
    Worker worker =
        closeLater(
            new Worker(
                project(language), store.etcdEndpoints(), Map.of("WORKER_NAMESPACE", "app/")));
    lock(worker, "a", LONG_TTL);
    worker.does("a put payroll/state " + language);
    assertThat(client.get("app/payroll/state").text()).contains(language.name());

    client.delete(KeyRange.prefix("app/locks/"));
    assertThat(worker.ask("a work 100")).startsWith("lost ");
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource
  void theTlsAndTheLoginOfTheClientAreUsed(Language language) throws Exception {
    Project project = project(language);
    ProcessCluster secure = closeLater(ProcessCluster.create(1));
    // Python's client never logs in again.
    int loginSeconds = language == Language.PYTHON ? 600 : 5;
    secure
        .keepLeader("require-client-certificate=false", "login-seconds=" + loginSeconds)
        .cluster()
        .secure();
    Path password = Files.writeString(folder.resolve("password"), "only-for-tests");
    palisade(secure.start(), "auth", "add", "admin", "--roles=root");
    palisade(
        secure,
        "auth",
        "role",
        "job",
        "lease",
        "read,write,watch keys=locks/payroll/*",
        "write keys=payroll/*");
    palisade(secure, "auth", "add", "job", "--roles=job", "--password-file=" + password);
    palisade(secure, "auth", "enable");
    Path ca = secure.cluster().tls().orElseThrow().resolve(TlsFolder.AUTHORITIES);
    Map<String, String> login =
        Map.of(
            "WORKER_CA", ca.toString(), "WORKER_USER", "job", "WORKER_PASSWORD", "only-for-tests");
    Worker worker = closeLater(new Worker(project, secure.etcdEndpoints(), login));

    lock(worker, "a", 12);
    worker.does("a work 13");
    worker.does("a release");
    // Node's client now rests for 5 s, and its first call afterwards finds the login expired.
    secure.cluster().pause(1);
    assertThat(worker.ask("d lock locks/payroll 2 1")).matches("(timeout|lost) .*");
    secure.cluster().resume(1);
    lock(worker, "b", LONG_TTL);
    worker.does("b work 6");
    assertThat(worker.ask("b put other no")).matches("error .*permission denied.*");
    worker.does("b put payroll/state done");
    assertThat(worker.ask("c lock other 10 60")).matches("error .*permission denied.*");
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource
  void theFileAlsoWorksWithEtcd(Language language) throws Exception {
    Project project = project(language);
    List<String> etcd = List.of(closeLater(new RealEtcd(folder)).address());
    Worker paused = worker(project, etcd);
    lock(paused, "a", SHORT_TTL);
    paused.does("a work " + (SHORT_TTL + 1));
    paused.does("a put payroll/state early");

    paused.signal("STOP");
    long second = lock(worker(project, etcd), "b", LONG_TTL);
    paused.signal("CONT");

    assertThat(paused.ask("a put payroll/state late")).endsWith("b holds it with token " + second);
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource
  void aPortWithoutEtcdsApiIsAnErrorAndNoLoss(Language language) throws Exception {
    assertThat(worker(project(language), store.endpoints()).ask("a lock locks/payroll 60 60"))
        .startsWith("error")
        .containsIgnoringCase("unimplemented");
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource
  void aTimeToLiveThatIsTooShortIsRefused(Language language) throws Exception {
    assertThat(worker(language).ask("a lock locks/payroll 1 60"))
        .matches("error invalid lock .* 2 or more whole seconds");
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource
  void theProgramOfTheManualWritesAndReleases(Language language) throws Exception {
    long before = client.get("payroll/today").revision();

    project(language).run("example");

    assertThat(client.get("payroll/today").kv().orElseThrow().modRevision()).isGreaterThan(before);
    assertThat(queue()).isEmpty();
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource
  void theLinterAndTheTypeCheckerFindNothing(Language language) throws Exception {
    project(language).run("lint");
  }

  private Project project(Language language) throws Exception {
    Project project = projects.get(language);
    if (project == null) {
      project = Project.build(language, language.lock(), address(), folder);
      projects.put(language, project);
    }
    return project;
  }

  private Worker worker(Language language) throws Exception {
    return worker(project(language), store.etcdEndpoints());
  }

  private Worker worker(Project project, List<String> addresses) throws IOException {
    return closeLater(new Worker(project, addresses, Map.of()));
  }

  private <T extends AutoCloseable> T closeLater(T resource) {
    started.add(resource);
    return resource;
  }

  private static long lock(Worker worker, String turn, int ttlSeconds) throws IOException {
    askForTheLock(worker, turn, ttlSeconds);
    return worker.token();
  }

  private static void askForTheLock(Worker worker, String turn, int ttlSeconds) throws IOException {
    worker.send("%s lock %s %d 1000".formatted(turn, LOCK, ttlSeconds));
  }

  private KeyValue enqueue(Worker worker, String turn, int ttlSeconds) throws IOException {
    int before = queue().size();
    askForTheLock(worker, turn, ttlSeconds);
    return awaitPlaceAfter(before);
  }

  private Process enqueueEtcdctl() throws IOException {
    int before = queue().size();
    Process process =
        new ProcessBuilder(
                "etcdctl", "--endpoints=" + address(), "--dial-timeout=30s", "lock", LOCK)
            .start();
    started.add(process::destroyForcibly);
    awaitPlaceAfter(before);
    return process;
  }

  private KeyValue awaitPlaceAfter(int others) {
    return await("a new key in the queue")
        .atMost(PATIENCE)
        .until(this::queue, keys -> keys.size() > others)
        .getLast();
  }

  private List<KeyValue> queue() {
    return client.range(KeyRange.prefix(LOCK + "/")).kvs().stream()
        .sorted(Comparator.comparingLong(KeyValue::createRevision))
        .toList();
  }

  private String address() {
    return store.etcdEndpoints().getFirst();
  }

  private void protect(String namespace) {
    palisade(
        store,
        "fence",
        "protect",
        namespace + "payroll/",
        "--lock-key=" + namespace + LOCK,
        "--require-revision");
  }

  private static void palisade(ProcessCluster cluster, String... words) {
    Run.ok(cluster.run(Run.in(folder), words));
  }
}
