package dev.palisade.kv.server.service;

import dev.palisade.kv.access.Interval;
import dev.palisade.kv.access.Policy;
import dev.palisade.kv.access.Proof;
import dev.palisade.kv.access.Verb;
import dev.palisade.kv.state.command.Keys;
import dev.palisade.proto.kv.StatusResponse;
import java.util.List;

/**
 * Warns of prefixes whose writers prove their lock by a value. The names are data, so only those
 * who may read or protect them get the warning.
 */
final class ValueProofs {

  private ValueProofs() {}

  static StatusResponse addedTo(
      StatusResponse status, String check, List<byte[]> prefixes, Policy policy, Proof caller) {
    if (prefixes.isEmpty()) {
      return status;
    }
    StatusResponse.Builder warned = status.toBuilder();
    for (byte[] prefix : prefixes) {
      if (sees(caller, Interval.ofPrefix(prefix), policy)) {
        warned.addChecksBuilder().setName(check).setPassed(true).setDetail(Keys.show(prefix));
      }
    }
    return warned.build();
  }

  private static boolean sees(Proof caller, Interval keys, Policy policy) {
    if (!policy.isEnforced()) {
      return true;
    }
    var rights = policy.rightsOf(policy.callerOf(caller));
    return rights.allowsKeys(Verb.READ, keys) || rights.allowsKeys(Verb.PROTECT, keys);
  }
}
