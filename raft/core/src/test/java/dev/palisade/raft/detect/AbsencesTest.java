package dev.palisade.raft.detect;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.raft.NodeId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class AbsencesTest {
  private static final NodeId N1 = new NodeId(1);
  private static final NodeId N2 = new NodeId(2);
  private static final long SECOND = 1_000_000_000L;

  @Test
  void aSilenceExplainsTheLinksOfItsNodeForAWhile() {
    Absences absences = new Absences();
    Finding toIt = finding(Verdict.Kind.LINK, N2, N1);
    Finding elsewhere = finding(Verdict.Kind.LINK, N2, new NodeId(3));
    Finding disk = finding(Verdict.Kind.DISK, N1, null);
    List<Finding> soon = new ArrayList<>(List.of(toIt, elsewhere, disk));
    List<Finding> later = new ArrayList<>(soon);

    absences.explain(new ArrayList<>(List.of(finding(Verdict.Kind.DOWN, N1, null))), 0);
    absences.explain(soon, 10 * SECOND);
    absences.explain(later, 16 * SECOND);

    assertThat(soon).containsExactly(elsewhere, disk);
    assertThat(later).contains(toIt);
  }

  private static Finding finding(Verdict.Kind kind, NodeId node, @Nullable NodeId to) {
    return new Finding(kind, node, to, "", List.of(), Finding.Urgency.USUAL);
  }
}
