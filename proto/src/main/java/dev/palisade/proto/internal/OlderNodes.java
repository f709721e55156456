package dev.palisade.proto.internal;

import dev.palisade.proto.kv.ChangeRefusedDetail;
import dev.palisade.proto.kv.Error;
import java.util.regex.Pattern;

/**
 * The only place that decides by the words of Palisade's own messages. Released nodes give these
 * reasons only as text, and their text can no longer change. Give a new reason a field instead.
 */
public final class OlderNodes {
  private static final Pattern UNKNOWN_PART =
      Pattern.compile(
          "operation \\d+ is empty|an operation of the transaction is empty|unknown compare target");

  private OlderNodes() {}

  /** Whether the node does not know a part of an invalid request, which was not empty. */
  public static boolean lacksAPart(Error invalid) {
    return UNKNOWN_PART.matcher(invalid.getMessage()).lookingAt();
  }

  /**
   * Whether the node saw neither a lock nor a fence in a protection that requires a revision, as
   * 0.3.0 and older do.
   */
  public static boolean lacksLockRevisions(String refusal) {
    return refusal.contains("fence name is empty");
  }

  /** Whether the node lacks space. The first release has no field for that. */
  public static boolean isDiskFull(Error overloaded) {
    return overloaded.getOverloaded().getDiskFull()
        || overloaded.getMessage().contains("no room for new data");
  }

  /** Why a leader has refused a change of members. Up to 0.4.0, it sends no detail. */
  public static ChangeRefusedDetail.Reason reasonOf(Error changeRefused) {
    if (changeRefused.hasChangeRefused()) {
      return changeRefused.getChangeRefused().getReason();
    }
    // The refusal for a majority also names the voters that are behind.
    if (changeRefused.getMessage().contains("a majority is")) {
      return ChangeRefusedDetail.Reason.NO_MAJORITY;
    }
    return changeRefused.getMessage().contains(" behind")
        ? ChangeRefusedDetail.Reason.LEARNER_BEHIND
        : ChangeRefusedDetail.Reason.OTHER;
  }
}
