package dev.palisade.compatibility.programs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.checker.check.Checks;
import dev.palisade.checker.check.Report;
import dev.palisade.checker.history.Call;
import dev.palisade.checker.history.History;
import dev.palisade.checker.history.Op;
import dev.palisade.checker.history.OpType;
import dev.palisade.checker.model.CasRegister.FailedCas;
import dev.palisade.checker.model.Models;
import dev.palisade.client.FenceList;
import dev.palisade.client.FenceState;
import dev.palisade.client.Hlc;
import dev.palisade.harness.cluster.Libraries;
import dev.palisade.harness.cluster.Preload;
import dev.palisade.harness.net.NetKind;
import dev.palisade.harness.net.Nets;
import dev.palisade.harness.run.ChaosOptions;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The signatures that are kept for programs from before 0.1.0 mean what they meant then. */
@SuppressWarnings("deprecation")
class RestoredSignaturesTest {
  private static final History READS_SEVEN =
      History.of(List.of(Op.of(0, OpType.INVOKE, "read", null), Op.of(0, OpType.OK, "read", 7L)));

  @Test
  void aFenceStateHasNoParent() {
    FenceState.Kind kind = FenceState.Kind.MINTED;
    assertThat(new FenceState("job", kind, 7, "worker", new Hlc(3), true))
        .isEqualTo(new FenceState("job", kind, 7, "worker", new Hlc(3), true, Optional.empty()));
  }

  @Test
  void aFenceListIsComplete() {
    assertThat(new FenceList(List.of(), List.of(), 7, true))
        .isEqualTo(new FenceList(List.of(), List.of(), false, 7, true));
  }

  @Test
  void sequentialConsistencyStartsFromTheInitialValue() {
    assertThat(new Checks.Parameters(null, 7L).initialValue()).isEqualTo(7L);
    assertThat(sequential(new Checks.Parameters(null, 7L))).isEqualTo(Report.Result.VALID);
    assertThat(sequential(new Checks.Parameters(null, 8L))).isEqualTo(Report.Result.INVALID);
    assertThat(sequential(new Checks.Parameters(null, null))).isEqualTo(Report.Result.INVALID);
  }

  @Test
  void aValidReportHasJudgedSomething() {
    Report report = new Report("own", Report.Result.VALID, List.of(), Map.of(), List.of());
    assertThat(report.judged()).isPositive();
  }

  @Test
  void parametersOfModelsCheckReadsOfNull() {
    assertThat(new Models.Parameters(null, FailedCas.DROPPED, 1))
        .isEqualTo(Models.Parameters.STANDARD);
  }

  @Test
  void aCallChangesOnlyItsArgument() {
    Call read = READS_SEVEN.calls().getFirst();
    assertThat(read.withArgument("other").argument()).isEqualTo("other");
    assertThat(read.withArgument("other").withArgument(null)).isEqualTo(read);
  }

  @Test
  void faultsOfARunMayBeginAtOnce() {
    ChaosOptions usual = ChaosOptions.of(3, NetKind.PROXY, Path.of("store"));
    assertThat(
            new ChaosOptions(
                usual.nodes(),
                usual.net(),
                usual.nemesis(),
                usual.duration(),
                usual.seed(),
                usual.workers(),
                usual.perSecond(),
                usual.store(),
                usual.keep(),
                usual.checkBudget(),
                usual.command(),
                usual.version()))
        .isEqualTo(usual);
  }

  @Test
  void theHarnessSaysWhatIsAvailable() {
    assertThat(Nets.whyNotHere(NetKind.PROXY)).isEmpty();
    assertThat(Nets.whyNotReset(NetKind.PROXY)).isEmpty();
    Preload library = Preload.values()[0];
    assertThat(Libraries.whyNotHere(library)).isEqualTo(Libraries.unavailableReason(library));
  }

  private static Report.Result sequential(Checks.Parameters parameters) {
    return Checks.named("sequential-consistency", parameters).check(READS_SEVEN).result();
  }
}
