package dev.palisade.harness.fault;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.harness.client.NodeClient;
import dev.palisade.harness.cluster.Cluster;
import dev.palisade.harness.cluster.ClusterShape;
import dev.palisade.harness.fault.FlawedStore.Flaw;
import dev.palisade.harness.net.NetKind;
import dev.palisade.harness.verdict.CheckResult;
import dev.palisade.harness.verdict.CheckResult.Outcome;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Forced faults in a system that has no client for a single node. */
@Timeout(180)
class ForcedReactionTest {
  @TempDir private Path folder = Path.of("");

  @ParameterizedTest
  @EnumSource
  void aFaultThatNobodyNoticesIsUndecided(LeaderFault kind) throws IOException {
    CheckResult result = force(kind, Flaw.ELECTS_NOBODY, new Calls(100, 100, 0));

    assertThat(result.outcome()).isEqualTo(Outcome.UNDECIDED);
    assertThat(result.summary())
        .contains("n1 was " + kind.participle(), "no node and no client noticed; make sure");
  }

  @ParameterizedTest
  @CsvSource({
    "CUT, NONE, 100, 0, 0, n1 changed its role",
    "KILL, NONE, 100, 0, 0, n2 changed its role",
    "PAUSE, ELECTS_NOBODY, 100, 0, 1, a call had an unknown outcome",
    "KILL, ELECTS_NOBODY, 0, 100, 0, 50 calls failed in a row"
  })
  void aReactionOfANodeOrAClientIsVerified(
      LeaderFault kind, Flaw flaw, long ok, long failed, long unknown, String reaction)
      throws IOException {
    CheckResult result = force(kind, flaw, new Calls(ok, failed, unknown));

    assertThat(result.outcome()).isEqualTo(Outcome.VERIFIED);
    assertThat(result.summary()).contains(reaction);
  }

  private CheckResult force(LeaderFault kind, Flaw flaw, RunClients clients) throws IOException {
    FlawedStore store = new FlawedStore(flaw);
    FaultPlan none = FaultPlan.of("none", new Environment(NetKind.PROXY, 3));
    Nemesis.Timing noTime = new Nemesis.Timing(System.nanoTime(), Duration.ZERO, 1);
    try (Cluster cluster =
            Cluster.start(store, new ClusterShape(3, NetKind.PROXY, folder, Set.of(), 1));
        Nemesis nemesis = Nemesis.start(cluster, none, noTime, folder.resolve("faults.jsonl"))) {
      store.sufferFrom(nemesis);
      CheckResult result = new Failover(kind, cluster, clients, nemesis, Duration.ZERO).force();
      assertThat(nemesis.counts()).containsOnlyKeys(kind.fault().name());
      assertThat(nemesis.activeNow()).isEmpty();
      return result;
    }
  }

  /** Counts that rise by these steps whenever they are read. */
  private static final class Calls implements RunClients {
    private final LongSupplier ok;
    private final LongSupplier failed;
    private final LongSupplier unknown;

    Calls(long okStep, long failedStep, long unknownStep) {
      ok = risingBy(okStep);
      failed = risingBy(failedStep);
      unknown = risingBy(unknownStep);
    }

    private static LongSupplier risingBy(long step) {
      AtomicLong count = new AtomicLong();
      return () -> count.addAndGet(step);
    }

    @Override
    public Optional<NodeClient> open(int node) {
      return Optional.empty();
    }

    @Override
    public long successes() {
      return ok.getAsLong();
    }

    @Override
    public long failures() {
      return failed.getAsLong();
    }

    @Override
    public long unknownOutcomes() {
      return unknown.getAsLong();
    }

    @Override
    public long reports(int node) {
      return 0;
    }

    @Override
    public void failoversEnded() {}
  }
}
