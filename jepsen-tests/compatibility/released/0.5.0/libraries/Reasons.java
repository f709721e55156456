import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.palisade.client.InvalidRequestException;
import dev.palisade.client.KeyRange;
import dev.palisade.client.OverloadedException;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.RangeQuery;
import dev.palisade.client.TxnStep;
import dev.palisade.compatibility.libraries.Node;

/** Decides by the reason of a refusal, and not by its message. */
public class Reasons {
  public static void aReadOfALaterRevisionSaysSo(Node node) {
    try (PalisadeClient client = node.client()) {
      TxnStep read = TxnStep.range(RangeQuery.over(KeyRange.key("reasons")), Long.MAX_VALUE);

      assertThatExceptionOfType(InvalidRequestException.class)
          .isThrownBy(() -> client.txn().then(read).commit())
          .matches(InvalidRequestException::isFutureRevision)
          .matches(refusal -> !refusal.isWrongPort());
    }
  }

  /** It only has to link: no test fills the disk of this node. */
  private static boolean needsAnOperator(OverloadedException refusal) {
    return refusal.isDiskFull();
  }
}
