package dev.palisade.kv.edge.read;

import dev.palisade.kv.access.Verb;
import dev.palisade.kv.edge.call.Arrival;
import dev.palisade.kv.edge.call.Reading;
import dev.palisade.kv.edge.call.Reads;
import dev.palisade.kv.edge.wire.WireErrors;
import dev.palisade.kv.edge.wire.WireValues;
import dev.palisade.kv.state.auth.Need;
import dev.palisade.kv.state.keys.Quota;
import dev.palisade.proto.kv.ListQuotasResponse;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.Result;
import java.util.List;

/** Reads all quotas. */
public final class QuotaLookup extends Reading {
  public QuotaLookup(Operation operation, Arrival arrival, Reads reads) {
    super(operation, arrival, reads);
  }

  @Override
  protected List<Need> needs() {
    return List.of(new Need.OfCluster(Verb.ADMIN));
  }

  @Override
  protected void read() {
    if (!hasRoom(false)) {
      end(WireErrors.answersWait());
    } else if (claim()) {
      ListQuotasResponse.Builder list = ListQuotasResponse.newBuilder();
      for (Quota quota : state().quotas()) {
        list.addQuotas(
            dev.palisade.proto.kv.Quota.newBuilder()
                .setPrefix(WireValues.bytes(quota.prefix()))
                .setLimitBytes(quota.limitBytes())
                .setUsedBytes(quota.usedBytes())
                .setCounted(quota.isCounted()));
      }
      acknowledge(Result.newBuilder().setListQuotas(list));
    }
  }
}
