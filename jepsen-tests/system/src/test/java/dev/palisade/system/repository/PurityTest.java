package dev.palisade.system.repository;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static dev.palisade.system.repository.ArchitectureTest.ACCESS;
import static dev.palisade.system.repository.ArchitectureTest.ARCHIVE;
import static dev.palisade.system.repository.ArchitectureTest.CLOCK;
import static dev.palisade.system.repository.ArchitectureTest.CORE;
import static dev.palisade.system.repository.ArchitectureTest.DETECT;
import static dev.palisade.system.repository.ArchitectureTest.EDGE;
import static dev.palisade.system.repository.ArchitectureTest.ENGINE;
import static dev.palisade.system.repository.ArchitectureTest.HEALTH;
import static dev.palisade.system.repository.ArchitectureTest.HISTORY;
import static dev.palisade.system.repository.ArchitectureTest.LOG;
import static dev.palisade.system.repository.ArchitectureTest.MODEL;
import static dev.palisade.system.repository.ArchitectureTest.RAFT;
import static dev.palisade.system.repository.ArchitectureTest.REHEARSAL;
import static dev.palisade.system.repository.ArchitectureTest.REPLICA;
import static dev.palisade.system.repository.ArchitectureTest.ROLLBACK;
import static dev.palisade.system.repository.ArchitectureTest.SHIP;
import static dev.palisade.system.repository.ArchitectureTest.STATE;
import static dev.palisade.system.repository.ArchitectureTest.named;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import java.time.Instant;
import java.time.LocalDateTime;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/** Code that must be deterministic uses no clock, thread, file, randomness or hash order. */
@AnalyzeClasses(
    packages = "dev.palisade",
    importOptions = {ImportOption.DoNotIncludeTests.class, ArchitectureTest.HandWritten.class})
class PurityTest {
  /** Here the same seed must give the same trace; campaigns and mutants run these on threads. */
  private static final String[] SIMULATED = {
    "dev.palisade.sim.client",
    "dev.palisade.sim.etcd",
    "dev.palisade.sim.fault",
    "dev.palisade.sim.founding",
    "dev.palisade.sim.lasting",
    "dev.palisade.sim.life",
    "dev.palisade.sim.oracle",
    "dev.palisade.sim.world"
  };

  /** These must be deterministic, so that the same files always give the same verdict. */
  private static final String[] JUDGING = {
    "dev.palisade.harness.generator",
    "dev.palisade.harness.internal.split",
    "dev.palisade.harness.workload"
  };

  /** What decides behind the etcd port, and in a takeover. */
  private static final String[] ETCD = {
    "dev.palisade.kv.etcd.call",
    "dev.palisade.kv.etcd.kv",
    "dev.palisade.kv.etcd.lease",
    "dev.palisade.kv.etcd.lock",
    "dev.palisade.kv.etcd.watch",
    "dev.palisade.kv.migration.rules"
  };

  private static final String[] ORDERED =
      Stream.of(
              new String[] {
                RAFT, CORE, LOG, CLOCK, DETECT, REPLICA, ACCESS, STATE, MODEL, EDGE, ENGINE,
                ARCHIVE, REHEARSAL, ROLLBACK, SHIP, HEALTH, HISTORY
              },
              ETCD,
              SIMULATED)
          .flatMap(Arrays::stream)
          .toArray(String[]::new);

  private static final String[] PURE =
      Stream.of(ORDERED, JUDGING).flatMap(Arrays::stream).toArray(String[]::new);

  /** Packages in which even the iteration order of a hash map would change a trace. */
  private static final String[] TRACED = {RAFT, CORE, CLOCK, DETECT, EDGE, ENGINE};

  @ArchTest
  static final ArchRule pureRoomsReadNoClock =
      noClasses()
          .that()
          .resideInAnyPackage(PURE)
          .should()
          .callMethod(System.class, "nanoTime")
          .orShould()
          .callMethod(System.class, "currentTimeMillis")
          .orShould()
          .callMethod(Instant.class, "now")
          .orShould()
          .callMethod(LocalDateTime.class, "now");

  @ArchTest
  static final ArchRule pureRoomsOwnNoThreadFileOrRandomness =
      noClasses()
          .that()
          .resideInAnyPackage(PURE)
          .should()
          .dependOnClassesThat(
              resideInAnyPackage("java.nio.channels..", "java.net..")
                  .and(not(named("java.net.URI", "java.net.URISyntaxException")))
                  .or(
                      named(
                          "java.lang.Thread",
                          "java.util.concurrent.Executor",
                          "java.util.concurrent.ExecutorService",
                          "java.util.concurrent.ScheduledExecutorService",
                          "java.util.concurrent.locks.LockSupport",
                          "java.nio.file.Files",
                          "java.io.File",
                          "java.io.RandomAccessFile",
                          "java.util.Random",
                          "java.security.SecureRandom",
                          "java.util.concurrent.ThreadLocalRandom")));

  @ArchTest
  static final ArchRule theEdgeKnowsNoNetwork =
      noClasses()
          .that()
          .resideInAPackage(EDGE)
          .should()
          .dependOnClassesThat(resideInAnyPackage("io.grpc..", "io.netty..", "org.slf4j.."));

  @ArchTest
  static final ArchRule theEdgeNeverIteratesInHashOrder =
      noClasses()
          .that()
          .resideInAPackage(EDGE)
          .should()
          .accessTargetWhere(
              isCallOf(
                  "java.util.concurrent.ConcurrentHashMap",
                  "newKeySet",
                  "keySet",
                  "values",
                  "entrySet",
                  "forEach"))
          .orShould()
          .accessTargetWhere(isCallOf("java.util.Map", "keySet", "values", "entrySet", "forEach"));

  @ArchTest
  static final ArchRule pureRoomsDrawNoRandomIds =
      noClasses()
          .that()
          .resideInAnyPackage(PURE)
          .should()
          .callMethod(UUID.class, "randomUUID")
          .orShould()
          .callMethod(Math.class, "random");

  @ArchTest
  static final ArchRule tracedRoomsHaveNoHashOrder =
      noClasses()
          .that()
          .resideInAnyPackage(TRACED)
          .should()
          .dependOnClassesThat(named("java.util.HashMap", "java.util.HashSet"))
          .orShould()
          .accessTargetWhere(
              isCallOf("java.util.Set", "of", "copyOf")
                  .or(isCallOf("java.util.Map", "of", "copyOf")));

  @ArchTest
  static final ArchRule pureRoomsNeverIterateInHashOrder =
      noClasses()
          .that()
          .resideInAnyPackage(ORDERED)
          .should()
          .accessTargetWhere(
              isCallOf("java.util.HashMap", "keySet", "values", "entrySet", "forEach")
                  .or(isCallOf("java.util.Set", "of", "copyOf"))
                  .or(isCallOf("java.util.Map", "of", "copyOf", "ofEntries"))
                  .or(isCallOf("java.util.HashSet", "iterator", "stream", "forEach")));

  /** The simulator runs these classes, so their time and randomness come from a platform. */
  @ArchTest
  static final ArchRule locksAndElectionsUseNoClockOrTimerOfTheJvm =
      noClasses()
          .that()
          .haveNameMatching(
              "dev\\.palisade\\.client\\.(Acquisition|Calls|Elections|KeptLease|Leadership|Lease"
                  + "|Lock|Observation|Ownership|Refusals).*")
          .should()
          .accessTargetWhere(
              isCallOf("java.lang.System", "nanoTime", "currentTimeMillis")
                  .or(isCallOf("java.util.concurrent.ThreadLocalRandom", "current"))
                  .or(isCallOf("java.util.concurrent.CompletableFuture", "delayedExecutor")));

  private static DescribedPredicate<JavaAccess<?>> isCallOf(String owner, String... methods) {
    List<String> all = List.of(methods);
    return DescribedPredicate.describe(
        owner + " " + all,
        access ->
            access.getTargetOwner().getFullName().equals(owner) && all.contains(access.getName()));
  }
}
