package dev.palisade.system.repository;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.CompositeArchRule;
import dev.palisade.raft.jobs.EventLoops;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Checks the dependencies in docs/internals/architecture.md. */
@AnalyzeClasses(
    packages = "dev.palisade",
    importOptions = {ImportOption.DoNotIncludeTests.class, ArchitectureTest.HandWritten.class})
class ArchitectureTest {
  static final String RAFT = "dev.palisade.raft";
  static final String CORE = "dev.palisade.raft.core";
  static final String LOG = "dev.palisade.raft.log..";
  static final String CLOCK = "dev.palisade.raft.clock";
  static final String DETECT = "dev.palisade.raft.detect";
  static final String REPLICA = "dev.palisade.raft.replica..";
  private static final String SOCKETS = "dev.palisade.raft.sockets";
  private static final String TRANSPORT = "dev.palisade.raft.transport";
  private static final String JOBS = "dev.palisade.raft.jobs";
  private static final String RUNTIME = "dev.palisade.raft.runtime";
  private static final String PROCESSES = "dev.palisade.internal.processes";
  private static final String TLS = "dev.palisade.internal.tls";
  private static final String TLS_ISSUE = "dev.palisade.internal.tls.issue";
  static final String ACCESS = "dev.palisade.kv.access";
  static final String STATE = "dev.palisade.kv.state..";
  static final String MODEL = "dev.palisade.kv.model";
  private static final String ROCKS = "dev.palisade.kv.rocks";
  static final String EDGE = "dev.palisade.kv.edge..";
  private static final String BACKUP_FILE = "dev.palisade.kv.backup.file";
  private static final String RECOVERY = "dev.palisade.kv.backup.recovery";
  private static final String BACKUP = "dev.palisade.kv.backup..";
  static final String ARCHIVE = "dev.palisade.kv.backup.archive";
  static final String SHIP = "dev.palisade.kv.backup.ship";
  static final String ROLLBACK = "dev.palisade.kv.backup.rollback";
  static final String REHEARSAL = "dev.palisade.kv.backup.rehearsal";
  private static final String ETCD = "dev.palisade.kv.etcd..";
  private static final String MIGRATION = "dev.palisade.kv.migration..";
  private static final String BBOLT = "dev.palisade.kv.migration.bbolt";
  private static final String ETCD_DATA = "dev.palisade.kv.migration.database";
  private static final String ETCD_LOG = "dev.palisade.kv.migration.log";
  private static final String SERVER = "dev.palisade.kv.server..";
  private static final String TRACE = "dev.palisade.kv.trace";
  private static final String FLIGHT = "dev.palisade.kv.flight";
  private static final String INTERNALS = "dev.palisade.kv.internals";
  private static final String HTTP = "dev.palisade.kv.http";
  private static final String CONSOLE = "dev.palisade.kv.console";
  private static final String ACTIVITY = "dev.palisade.kv.activity";
  static final String HEALTH = "dev.palisade.kv.health";
  static final String HISTORY = "dev.palisade.kv.history";
  private static final String ADMIN = "dev.palisade.kv.admin";
  private static final String AUDIT = "dev.palisade.kv.audit";
  private static final String CLIENT = "dev.palisade.client..";
  private static final String CLIENT_METRICS = "dev.palisade.client.micrometer";
  static final String ENGINE = "dev.palisade.client.internal.engine";
  private static final String RECIPES = "dev.palisade.recipes..";
  private static final String SIMULATOR = "dev.palisade.sim..";
  private static final String CHECKER = "dev.palisade.checker..";
  private static final String HARNESS = "dev.palisade.harness..";
  private static final String GOLDEN = "dev.palisade.golden";
  private static final String CLI = "dev.palisade.cli..";
  private static final String PROTO_RAFT = "dev.palisade.proto.raft";
  private static final String PROTO_KV = "dev.palisade.proto.kv";
  private static final String PROTO_FORWARD = "dev.palisade.proto.forward";
  private static final String PROTO_ETCD = "dev.palisade.proto.etcd..";

  @ArchTest static final ArchRule raftImportsNothing = room(RAFT);
  @ArchTest static final ArchRule tlsImportsNothing = room(TLS);
  @ArchTest static final ArchRule processesImportNothing = room(PROCESSES);
  @ArchTest static final ArchRule certificatesAreIssuedWithTheNamesOfTls = room(TLS_ISSUE, TLS);
  @ArchTest static final ArchRule jobsImportTheVocabulary = room(JOBS, RAFT);
  @ArchTest static final ArchRule coreImportsTheVocabulary = room(CORE, RAFT);
  @ArchTest static final ArchRule logImportsTheVocabulary = room(LOG, RAFT);
  @ArchTest static final ArchRule clockImportsTheVocabulary = room(CLOCK, RAFT);
  @ArchTest static final ArchRule detectorsImportTheVocabulary = room(DETECT, RAFT);

  /** So no verdict can change a vote, a quorum or a lease. */
  @ArchTest
  static final ArchRule theAlgorithmDoesNotKnowTheDetectors =
      noClasses()
          .that()
          .resideInAnyPackage(CORE, LOG, CLOCK, STATE, EDGE)
          .should()
          .dependOnClassesThat()
          .resideInAPackage(DETECT);

  @ArchTest
  static final ArchRule replicaImportsTheRoomsOfTheCore =
      room(REPLICA, RAFT, CORE, LOG, CLOCK, DETECT);

  @ArchTest
  static final ArchRule transportImportsTheReplica =
      room(TRANSPORT, SOCKETS, JOBS, RAFT, CORE, LOG, DETECT, REPLICA, TLS, PROTO_RAFT);

  @ArchTest
  static final ArchRule runtimeImportsTheTransport =
      room(RUNTIME, RAFT, JOBS, CORE, LOG, CLOCK, DETECT, REPLICA, TRANSPORT);

  @ArchTest static final ArchRule socketsImportNothing = room(SOCKETS);

  @ArchTest static final ArchRule accessImportsNothing = room(ACCESS);

  @ArchTest
  static final ArchRule stateImportsTheVocabularyTheClockAndAccess =
      room(STATE, RAFT, CLOCK, ACCESS);

  @ArchTest
  static final ArchRule theRoomsOfTheStateAreLayers =
      layers(
          "dev.palisade.kv.state",
          "prefixes",
          "lock",
          "session",
          "codec",
          "legacy",
          "keys",
          "fence",
          "lease",
          "auth",
          "command",
          "store");

  @ArchTest
  static final ArchRule theRoomsOfTheServerAreLayers =
      layers(
          "dev.palisade.kv.server",
          "takeover",
          "bootstrap",
          "backup",
          "disk",
          "etcd",
          "service",
          "observe",
          "eviction",
          "port",
          "config",
          "memory");

  @ArchTest static final ArchRule auditImportsWhatClientsDid = room(AUDIT, JOBS, RAFT, EDGE);

  /** The model shares commands, outcomes and limits with the state machine, but no other code. */
  @ArchTest
  static final ArchRule theModelImportsTheCommandsAlone =
      classes()
          .that()
          .resideInAPackage(MODEL)
          .should()
          .onlyDependOnClassesThat(
              DescribedPredicate.not(resideInAPackage("dev.palisade.."))
                  .or(resideInAPackage(MODEL))
                  .or(named(RAFT + ".EntryId"))
                  .or(named(ACCESS + ".Caller")) // A part of every request.
                  .or(
                      DescribedPredicate.describe(
                          "commands, outcomes and limits", ArchitectureTest::isVocabularyOfState)));

  @ArchTest
  static final ArchRule onlyTheSimulatorImportsTheModel =
      noClasses()
          .that()
          .resideOutsideOfPackages(MODEL, SIMULATOR)
          .should()
          .dependOnClassesThat()
          .resideInAPackage(MODEL);

  @ArchTest
  static final ArchRule rocksImportsTheState = room(ROCKS, JOBS, STATE, RAFT, LOG, REPLICA);

  @ArchTest
  static final ArchRule edgeImportsTheReplicaTheStateAndProto =
      room(EDGE, RAFT, CORE, CLOCK, REPLICA, ACCESS, STATE, PROTO_KV, PROTO_FORWARD);

  @ArchTest
  static final ArchRule theRoomsOfTheEdgeAreLayers =
      layers(
          "dev.palisade.kv.edge",
          "watch",
          "write",
          "forward",
          "read",
          "lock",
          "lease",
          "session",
          "call",
          "audit",
          "admission",
          "observe",
          "load",
          "node",
          "wire");

  @ArchTest
  static final ArchRule etcdsApiImportsTheEdgeAndBothContracts =
      room(
          ETCD,
          HTTP,
          RAFT,
          CORE,
          REPLICA,
          ACCESS,
          STATE,
          EDGE,
          PROTO_KV,
          PROTO_FORWARD,
          PROTO_ETCD);

  @ArchTest
  static final ArchRule theRoomsOfEtcdsApiAreLayers =
      layers(
          "dev.palisade.kv.etcd",
          "gateway",
          "cluster",
          "auth",
          "lock",
          "watch",
          "lease",
          "kv",
          "call");

  @ArchTest
  static final ArchRule theMigrationImportsEtcdsApiAndBackupFiles =
      room(
          MIGRATION,
          JOBS,
          RAFT,
          ACCESS,
          STATE,
          EDGE,
          ROCKS,
          BACKUP_FILE,
          ETCD,
          PROTO_KV,
          PROTO_ETCD);

  @ArchTest static final ArchRule bboltImportsNothing = room(BBOLT);

  @ArchTest static final ArchRule etcdsLogImportsItsMessages = room(ETCD_LOG, PROTO_ETCD);

  @ArchTest
  static final ArchRule etcdsDataImportsBboltAndTheState =
      room(ETCD_DATA, BBOLT, RAFT, ACCESS, STATE, ROCKS, ETCD, PROTO_ETCD);

  @ArchTest
  static final ArchRule backupFilesImportTheStore = room(BACKUP_FILE, ROCKS, STATE, RAFT, REPLICA);

  @ArchTest
  static final ArchRule recoveryImportsTheStoreAndTheLog =
      room(RECOVERY, BACKUP_FILE, ROCKS, STATE, RAFT, LOG, RUNTIME);

  @ArchTest
  static final ArchRule backupsImportTheStoreAndTheLog =
      room(BACKUP, JOBS, TLS, RUNTIME, ROCKS, STATE, RAFT, CORE, CLOCK, LOG, REPLICA);

  @ArchTest
  static final ArchRule archivesImportTheLog = room(ARCHIVE, STATE, RAFT, CLOCK, LOG, REPLICA);

  @ArchTest
  static final ArchRule shippingKnowsNoStorageEngine =
      room(SHIP, ARCHIVE, STATE, RAFT, CORE, CLOCK, LOG, REPLICA);

  @ArchTest
  static final ArchRule theCheckOfAFolderKnowsNoStorageEngine =
      room(ROLLBACK, ARCHIVE, SHIP, STATE, RAFT, CORE, CLOCK, LOG, REPLICA);

  @ArchTest
  static final ArchRule rehearsalsKnowNoStorageEngine = room(REHEARSAL, ARCHIVE, RAFT, CLOCK);

  @ArchTest
  static final ArchRule serverImportsTheEdgeTheNodeAndTheStore =
      room(
          SERVER,
          RAFT,
          JOBS,
          SOCKETS,
          CORE,
          LOG,
          CLOCK,
          DETECT,
          REPLICA,
          TRANSPORT,
          RUNTIME,
          ACCESS,
          STATE,
          EDGE,
          ROCKS,
          BACKUP,
          TLS,
          TLS_ISSUE,
          PROTO_KV,
          ADMIN,
          AUDIT,
          CONSOLE,
          HTTP,
          INTERNALS,
          FLIGHT,
          TRACE,
          MIGRATION,
          PROTO_FORWARD,
          ETCD,
          PROTO_ETCD);

  @ArchTest
  static final ArchRule theAdminPortImportsFigures =
      room(
          ADMIN, HTTP, INTERNALS, RAFT, SOCKETS, CORE, DETECT, REPLICA, TRANSPORT, RUNTIME, JOBS,
          EDGE, ROCKS, PROTO_KV);

  @ArchTest
  static final ArchRule tracesAreOfStages = room(TRACE, JOBS, RAFT, REPLICA, EDGE, PROTO_KV);

  @ArchTest static final ArchRule flightRecordingsAreOfEvents = room(FLIGHT, PROTO_KV);

  @ArchTest
  static final ArchRule theConsoleIsAClientLikeAnyOther =
      room(CONSOLE, PROTO_KV, HTTP, ACTIVITY, HEALTH, HISTORY);

  @ArchTest static final ArchRule httpImportsNothing = room(HTTP);

  @ArchTest static final ArchRule internalsImportEtcdsApi = room(INTERNALS, ETCD);

  /** So an update of gRPC or Netty has one place to check. */
  @ArchTest
  static final ArchRule oneRoomKnowsTheInternalsOfGrpcAndNetty =
      noClasses()
          .that()
          .resideInAPackage("dev.palisade.kv..")
          .and()
          .resideOutsideOfPackage(INTERNALS)
          .should()
          .dependOnClassesThat()
          .haveNameMatching("io\\.(grpc|netty)\\..*([iI]nternal|Unsafe|GrpcHttp2|Negotiator).*");

  @ArchTest static final ArchRule activityIsMadeOfAnswers = room(ACTIVITY, PROTO_KV);

  @ArchTest static final ArchRule theVerdictImportsProtoAlone = room(HEALTH, PROTO_KV);
  @ArchTest static final ArchRule theHistoryOfAKeyImportsProtoAlone = room(HISTORY, PROTO_KV);

  /** The other packages keep their own counters, which these convert to metrics. */
  @ArchTest
  static final ArchRule fewRoomsKnowTheMetricsLibrary =
      noClasses()
          .that()
          .resideOutsideOfPackages(ADMIN, CLIENT_METRICS, RECIPES, "dev.palisade.guards.boot")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("io.micrometer..", "io.prometheus..");

  @ArchTest static final ArchRule clientImportsProtoAndTls = room(CLIENT, PROTO_KV, TLS);

  @ArchTest static final ArchRule theClientsEngineImportsProtoAlone = room(ENGINE, PROTO_KV);

  @ArchTest
  static final ArchRule theClientsEngineKnowsNoThreadAndNoTransport =
      noClasses()
          .that()
          .resideInAPackage(ENGINE)
          .should()
          .dependOnClassesThat(
              resideInAnyPackage("java.util.concurrent..", "io.grpc..", "io.netty.."));

  @ArchTest
  static final ArchRule guardsImportTheTypesOfTheClient =
      room(
          "dev.palisade.guards..",
          "dev.palisade.client",
          CLIENT_METRICS,
          "dev.palisade.recipes.jobs",
          PROTO_KV);

  @ArchTest
  static final ArchRule recipesImportThePublicClientAlone = room(RECIPES, "dev.palisade.client");

  @ArchTest
  static final ArchRule theSimulatorImportsThePureRooms =
      room(
          SIMULATOR,
          RAFT,
          CORE,
          LOG,
          CLOCK,
          DETECT,
          REPLICA,
          ACCESS,
          STATE,
          MODEL,
          EDGE,
          ENGINE,
          PROTO_KV,
          PROTO_FORWARD,
          ETCD,
          PROTO_ETCD,
          ARCHIVE,
          SHIP,
          ROLLBACK,
          "dev.palisade.checker.internal.causal",
          "dev.palisade.client");

  @ArchTest static final ArchRule theCheckerImportsNothing = room(CHECKER, CHECKER);
  @ArchTest static final ArchRule goldenScriptsImportNothing = room(GOLDEN);

  @ArchTest
  static final ArchRule theHarnessImportsCheckerClientProcessesTlsAndProto =
      room(
          HARNESS,
          CHECKER,
          "dev.palisade.client",
          "dev.palisade.recipes.jobs",
          "dev.palisade.recipes.shards",
          PROCESSES,
          TLS,
          TLS_ISSUE,
          PROTO_KV,
          PROTO_RAFT,
          PROTO_ETCD);

  /**
   * A thread outside the runner could die unnoticed. The exempt classes only serve a call, whose
   * caller waits and gets any failure.
   */
  @ArchTest
  static final ArchRule onlyTheRunnerStartsThreadsInANode =
      noClasses()
          .that(
              resideInAnyPackage("dev.palisade.raft..", "dev.palisade.kv..")
                  .and(not(resideInAPackage(JOBS)))
                  .and(
                      not(
                          named(
                              ROCKS + ".ParallelReads",
                              "dev.palisade.kv.rocks.AwaitedBatch",
                              "dev.palisade.kv.backup.targets.HedgedCalls",
                              "dev.palisade.kv.server.takeover.FormerPeers",
                              "dev.palisade.kv.server.etcd.PracticePort",
                              "dev.palisade.kv.server.bootstrap.Founder",
                              TRANSPORT + ".BootstrapPort"))))
          .should()
          .accessTargetWhere(
              DescribedPredicate.describe("starts a thread", ArchitectureTest::startsAThread));

  @ArchTest
  static final ArchRule nothingImportsTheCommand =
      noClasses()
          .that()
          .resideOutsideOfPackage(CLI)
          .should()
          .dependOnClassesThat()
          .resideInAPackage(CLI);

  @ArchTest
  static final ArchRule roomsHaveNoCycles =
      slices().matching("dev.palisade.(**)").should().beFreeOfCycles();

  /** Leaves out generated classes, and the tests that modules share: no rule is about them. */
  static final class HandWritten implements ImportOption {
    @Override
    public boolean includes(Location location) {
      return !location.contains("/dev/palisade/proto/") && !location.contains("-tests.jar");
    }
  }

  /** A package of this project may use itself, these others, and all external packages. */
  private static ArchRule room(String room, String... others) {
    String[] allowed = Stream.concat(Stream.of(room), Stream.of(others)).toArray(String[]::new);
    return classes()
        .that()
        .resideInAPackage(room)
        .should()
        .onlyDependOnClassesThat(
            resideInAnyPackage(allowed).or(not(resideInAPackage("dev.palisade.."))));
  }

  /** Each of these packages may use those after it, and none may use their common parent. */
  private static ArchRule layers(String parent, String... rooms) {
    List<String> all =
        Stream.concat(Stream.of(parent), Stream.of(rooms).map(room -> parent + "." + room))
            .toList();
    return CompositeArchRule.of(
        IntStream.range(1, all.size())
            .mapToObj(
                at ->
                    noClasses()
                        .that()
                        .resideInAPackage(all.get(at))
                        .should()
                        .dependOnClassesThat()
                        .resideInAnyPackage(all.subList(0, at).toArray(String[]::new)))
            .toList());
  }

  private static boolean startsAThread(JavaAccess<?> access) {
    JavaClass owner = access.getTargetOwner();
    String name = access.getName();
    if (name.equals("<init>")) {
      // By name, because the supertypes of classes from libraries are not imported.
      return !owner.getName().startsWith("dev.palisade.")
          && owner
              .getName()
              .matches(".*(Thread|Executor|EventLoop|EventLoopGroup|ForkJoinPool|util.Timer)");
    }
    boolean usesCommonPool =
        owner.getSimpleName().matches("CompletableFuture|CompletionStage")
            && name.endsWith("Async")
            && !access.getTarget().getFullName().endsWith("Executor)");
    return usesCommonPool
        || Stream.of(Executors.class, ForkJoinPool.class, EventLoops.class)
            .anyMatch(owner::isEquivalentTo)
        || List.of("ofPlatform", "ofVirtual", "startVirtualThread", "delayedExecutor")
            .contains(name);
  }

  private static boolean isVocabularyOfState(JavaClass javaClass) {
    String name =
        javaClass.getFullName().replaceFirst("^dev\\.palisade\\.kv\\.state\\.\\w+\\.", "");
    return Stream.of(
            "Bounds",
            "Command",
            "Condition",
            "Dialect",
            "FenceHistory",
            "LeaseView",
            "Limits",
            "RequestLimits",
            "LockKeys",
            "LockShare",
            "Outcome",
            "OutcomeCodec",
            "Protector",
            "Query",
            "Request",
            "Step",
            "StepResult",
            "Store",
            "RangeQuery")
        .anyMatch(each -> name.equals(each) || name.startsWith(each + "$"));
  }

  static DescribedPredicate<JavaClass> named(String... names) {
    List<String> all = List.of(names);
    return DescribedPredicate.describe(
        "one of " + all, javaClass -> all.contains(javaClass.getFullName()));
  }
}
