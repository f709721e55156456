package dev.palisade.client;

import dev.palisade.proto.kv.ListQuotasRequest;
import dev.palisade.proto.kv.RemoveQuotaRequest;
import dev.palisade.proto.kv.Result;
import dev.palisade.proto.kv.SetQuotaRequest;
import java.util.List;
import java.util.stream.Collectors;

/** The requests about quotas. */
final class QuotaRequests {
  private QuotaRequests() {}

  static Request<Quota> set(Bytes prefix, long limitBytes) {
    SetQuotaRequest set =
        SetQuotaRequest.newBuilder().setPrefix(prefix.content()).setLimitBytes(limitBytes).build();
    return Request.mutation(
        Result.OutcomeCase.SET_QUOTA,
        set,
        operation -> operation.setSetQuota(set),
        result ->
            new Quota(
                prefix,
                limitBytes,
                result.getSetQuota().getUsedBytes(),
                result.getSetQuota().getCounted()));
  }

  static Request<Boolean> remove(Bytes prefix) {
    RemoveQuotaRequest remove = RemoveQuotaRequest.newBuilder().setPrefix(prefix.content()).build();
    return Request.mutation(
        Result.OutcomeCase.REMOVE_QUOTA,
        remove,
        operation -> operation.setRemoveQuota(remove),
        Result::hasRemoveQuota);
  }

  static Request<List<Quota>> list() {
    ListQuotasRequest list = ListQuotasRequest.getDefaultInstance();
    return Request.repeatable(
        Result.OutcomeCase.LIST_QUOTAS,
        list,
        operation -> operation.setListQuotas(list),
        result ->
            result.getListQuotas().getQuotasList().stream()
                .map(
                    quota ->
                        new Quota(
                            Bytes.of(quota.getPrefix()),
                            quota.getLimitBytes(),
                            quota.getUsedBytes(),
                            quota.getCounted()))
                .collect(Collectors.toList()));
  }
}
