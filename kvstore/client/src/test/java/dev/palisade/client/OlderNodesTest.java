package dev.palisade.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.proto.internal.OlderNodes;
import dev.palisade.proto.kv.ChangeRefusedDetail.Reason;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.ErrorCode;
import org.junit.jupiter.api.Test;

/** A field decides where a node sends one, and the words of released nodes only otherwise. */
class OlderNodesTest {
  private static final String LAGGING_VOTER =
      "of the new voters [n1, n2, n3] only 1 answered within 300 ms and kept up, and a majority is"
          + " 2: n2 is 9000 entries behind, n3 does not answer";

  @Test
  void aLaggingVoterIsNoLaggingLearner() {
    assertThat(OlderNodes.reasonOf(saying(LAGGING_VOTER).build())).isEqualTo(Reason.NO_MAJORITY);
    assertThat(OlderNodes.reasonOf(saying("n4 is 4 entries (400 bytes) behind").build()))
        .isEqualTo(Reason.LEARNER_BEHIND);
    assertThat(OlderNodes.reasonOf(saying("another change is in progress").build()))
        .isEqualTo(Reason.OTHER);
  }

  @Test
  void theWordsOfANodeThatGivesAReasonDoNotCount() {
    for (Reason reason : new Reason[] {Reason.OTHER, Reason.LEARNER_BEHIND}) {
      Error.Builder error = saying(LAGGING_VOTER);
      error.getChangeRefusedBuilder().setReason(reason);

      assertThat(OlderNodes.reasonOf(error.build())).isEqualTo(reason);
    }
  }

  @Test
  void aFullDiskIsToldFromOverloadByItsFieldOrByTheFirstReleasesWords() {
    Error.Builder flagged = saying("any words");
    flagged.getOverloadedBuilder().setDiskFull(true);

    assertThat(isDiskFull(flagged)).isTrue();
    assertThat(isDiskFull(saying("this node has no room for new data: 5 MiB are free"))).isTrue();
    assertThat(isDiskFull(saying("too many calls wait"))).isFalse();
  }

  private static boolean isDiskFull(Error.Builder error) {
    return ((OverloadedException)
            Refusals.refused("put", error.setCode(ErrorCode.OVERLOADED).build()))
        .isDiskFull();
  }

  private static Error.Builder saying(String message) {
    return Error.newBuilder().setMessage(message);
  }
}
