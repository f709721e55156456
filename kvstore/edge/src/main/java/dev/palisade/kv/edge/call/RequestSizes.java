package dev.palisade.kv.edge.call;

import dev.palisade.kv.edge.admission.ClientLimits;
import dev.palisade.kv.edge.node.Leadership;
import dev.palisade.kv.edge.wire.WireErrors;
import dev.palisade.kv.state.command.Limits.Breach;
import dev.palisade.kv.state.command.RequestLimits;
import dev.palisade.proto.kv.Error;
import dev.palisade.raft.FeatureLevel;
import java.util.function.Function;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Judges a request by the settings of the node that its client called, and by what the cluster's
 * feature level allows. Thread-safe.
 */
public final class RequestSizes {
  private final RequestLimits own;
  private final IntSupplier featureLevel;
  private final Leadership leadership;

  public RequestSizes(
      ClientLimits.Requests settings, IntSupplier featureLevel, Leadership leadership) {
    this.leadership = leadership;
    own = RequestLimits.ofSettings(settings.maxBytes(), settings.maxTxnOps());
    this.featureLevel = featureLevel;
  }

  /**
   * Why a request of this caller is refused, or null.
   *
   * @param check how the request exceeds given limits, or null
   */
  public @Nullable Error refusalOf(
      Function<RequestLimits, @Nullable Breach> check, Reply caller, boolean isStale) {
    Error refusal = refusalHere(check, caller);
    // Such a caller is looking for the leader, which may take more.
    boolean isForLeader =
        refusal != null
            && !isStale
            && caller.wantsRedirect()
            && !leadership.isHere()
            && check.apply(RequestLimits.CEILING) == null;
    return isForLeader ? leadership.refusalWithoutLeader() : refusal;
  }

  private @Nullable Error refusalHere(
      Function<RequestLimits, @Nullable Breach> check, Reply caller) {
    // A follower has judged by its own settings.
    Breach breach = check.apply(caller.ofFollower() == null ? own : RequestLimits.CEILING);
    if (breach != null) {
      Breach anyway = check.apply(RequestLimits.CEILING);
      return anyway != null
          ? WireErrors.of(anyway)
          : refusal(breach, ", unless you raise " + settingOf(breach) + " on the nodes");
    }
    int level = featureLevel.getAsInt();
    breach = level < FeatureLevel.ANY_SIZE ? check.apply(RequestLimits.ORIGINAL) : null;
    if (breach == null) {
      return null;
    }
    // A new cluster leaves the oldest level at once, but an upgrade may take days.
    return level == FeatureLevel.OLDEST
        ? WireErrors.levelTooLow(level, FeatureLevel.ANY_SIZE)
        : refusal(breach, " until the cluster runs at feature level " + FeatureLevel.ANY_SIZE);
  }

  private static String settingOf(Breach breach) {
    return breach instanceof Breach.TooLarge large
            && (large.what().equals("operations") || large.what().equals("ranges"))
        ? "max-txn-ops"
        : "max-request-bytes";
  }

  private static Error refusal(Breach breach, String advice) {
    return WireErrors.of(breach).toBuilder().setMessage(breach.message() + advice).build();
  }
}
