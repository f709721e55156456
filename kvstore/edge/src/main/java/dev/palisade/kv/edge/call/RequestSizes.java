package dev.palisade.kv.edge.call;

import dev.palisade.kv.edge.admission.ClientLimits;
import dev.palisade.kv.edge.node.Leadership;
import dev.palisade.kv.edge.wire.WireErrors;
import dev.palisade.kv.state.command.Limits.Breach;
import dev.palisade.kv.state.command.RequestLimits;
import dev.palisade.proto.kv.Error;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Judges a request by the settings of the node that its client called. Thread-safe. */
public final class RequestSizes {
  private final RequestLimits own;
  private final Leadership leadership;

  public RequestSizes(ClientLimits.Requests settings, Leadership leadership) {
    this.leadership = leadership;
    own = RequestLimits.ofSettings(settings.maxBytes(), settings.maxTxnOps());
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
    if (breach == null) {
      return null;
    }
    Breach anyway = check.apply(RequestLimits.CEILING);
    if (anyway != null) {
      return WireErrors.of(anyway);
    }
    String advice = ", unless you raise " + settingOf(breach) + " on the nodes";
    return WireErrors.of(breach).toBuilder().setMessage(breach.message() + advice).build();
  }

  private static String settingOf(Breach breach) {
    return breach instanceof Breach.TooLarge large
            && (large.what().equals("operations") || large.what().equals("ranges"))
        ? "max-txn-ops"
        : "max-request-bytes";
  }
}
