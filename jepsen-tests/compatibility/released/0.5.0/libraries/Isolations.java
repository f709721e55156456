import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.checker.check.ListAppend;
import dev.palisade.checker.format.HistoryFormat;
import dev.palisade.checker.history.History;

/** Judges transactions on lists. */
public class Isolations {
  public static void snapshotIsolationAllowsWriteSkew() {
    History history =
        HistoryFormat.EDN.parse(
            """
            [[0 :invoke :txn nil] [0 :ok :txn [[:r :x []] [:append :y 1]]]
             [1 :invoke :txn nil] [1 :ok :txn [[:r :y []] [:append :x 2]]]]
            """);
    ListAppend serializable = new ListAppend(ListAppend.Isolation.SERIALIZABLE);

    assertThat(ListAppend.named("snapshot-isolation").orElseThrow().check(history).isValid())
        .isTrue();
    assertThat(serializable.check(history).isValid()).isFalse();
    assertThat(serializable.draw("skew", history)).contains("G2-item");
  }
}
