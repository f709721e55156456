package dev.palisade.kv.state.keys;

import static dev.palisade.kv.state.TestMachine.put;
import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.state.StateView;
import dev.palisade.kv.state.TestMachine;
import dev.palisade.kv.state.command.Command;
import org.junit.jupiter.api.Test;

/** The memory holds 1 MiB of revisions, and never passes off a part of them as all. */
class RecentRevisionsTest {
  private static final int MIB = 1 << 20;

  private final TestMachine kv = new TestMachine();
  private final RecentRevisions recent;
  private int news;

  RecentRevisionsTest() {
    try (StateView view = kv.machine.view()) {
      recent = view.recent();
    }
    recent.open(1, () -> news++);
  }

  @Test
  void theOldestRevisionGoesWhenTheMemoryIsFullAndIsThenKnownToBeMissing() {
    kv.run(taking(MIB / 2));
    kv.run(taking(MIB / 2));
    assertThat(recent.after(1)).extracting(Revision::number).containsExactly(2L, 3L);

    kv.run(taking(1_000));

    assertThat(recent.after(1)).isNull();
    assertThat(recent.after(2)).extracting(Revision::number).containsExactly(3L, 4L);
    assertThat(recent.newest()).isEqualTo(4);
  }

  @Test
  void aBatchThatJustFitsIsKeptWithAllItsChanges() {
    kv.runTogether(taking(MIB / 2), taking(MIB / 2));

    assertThat(recent.after(1)).extracting(each -> each.changes().size()).containsExactly(1, 1);
  }

  @Test
  void aBatchThatDoesNotFitLeavesNothingBeforeItsEnd() {
    kv.run(taking(1_000));

    kv.runTogether(taking(MIB / 2), taking(MIB / 2 + 1));

    assertThat(recent.after(3)).isNull();
    assertThat(recent.after(4)).isEmpty();
    kv.run(taking(MIB));
    assertThat(recent.after(4)).extracting(Revision::number).containsExactly(5L);
  }

  @Test
  void aBatchWithoutARevisionIsNoNews() {
    kv.run(new Command.GrantLease(1_000));

    assertThat(news).isZero();
  }

  @Test
  void whileItIsClosedNothingIsKeptAndNothingSeemsComplete() {
    kv.run(taking(1_000));
    recent.close();
    kv.run(taking(1_000));
    assertThat(recent.isOpen()).isFalse();
    assertThat(recent.after(2)).isNull();
    assertThat(news).isOne();

    recent.open(3, () -> {});
    kv.run(taking(1_000));

    assertThat(recent.after(2)).isNull();
    assertThat(recent.after(3)).extracting(Revision::number).containsExactly(4L);
  }

  /** A put whose revision takes this much memory. */
  private static Command taking(int bytes) {
    return put("a", "x".repeat(bytes - 2 * Revision.OVERHEAD_BYTES - 1));
  }
}
