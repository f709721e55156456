package dev.palisade.client;

import com.google.protobuf.ByteString;
import dev.palisade.proto.kv.CheckRequest;
import dev.palisade.proto.kv.DeclareExternalRequest;
import dev.palisade.proto.kv.DeleteFenceRequest;
import dev.palisade.proto.kv.FenceHistoryRequest;
import dev.palisade.proto.kv.GrantRequest;
import dev.palisade.proto.kv.ListFencesRequest;
import dev.palisade.proto.kv.ListFencesResponse;
import dev.palisade.proto.kv.ProtectRequest;
import dev.palisade.proto.kv.ReleaseRequest;
import dev.palisade.proto.kv.Result;
import dev.palisade.proto.kv.UnprotectRequest;
import java.util.List;
import java.util.function.Function;

/** The requests about fences. */
final class FenceRequests {
  private FenceRequests() {}

  static Request<FenceToken> grant(GrantRequest grant) {
    return Request.mutation(
        Result.OutcomeCase.GRANT,
        grant,
        operation -> operation.setGrant(grant),
        result ->
            new FenceToken(grant.getFence(), result.getGrant().getToken(), result.getCluster()));
  }

  static Request<Long> release(FenceToken token) {
    ReleaseRequest release = ReleaseRequest.newBuilder().setGuard(KvRequests.guard(token)).build();
    return Request.mutation(
        Result.OutcomeCase.RELEASE,
        release,
        operation -> operation.setRelease(release),
        result -> result.getRelease().getRevision());
  }

  static Request<FenceCheck> check(FenceToken token, ReadOptions options) {
    return check(token.requireNative().fence(), token.token(), options).of(token.cluster());
  }

  static Request<FenceCheck> check(String fence, long tokenOrZero, ReadOptions options) {
    CheckRequest check =
        CheckRequest.newBuilder()
            .setFence(Utf8.checked("fence name", fence))
            .setToken(tokenOrZero)
            .setConsistency(KvRequests.consistencyOf(options))
            .build();
    return new Request<>(
        Result.OutcomeCase.CHECK,
        KvRequests.kindOf(options),
        options.timeout(),
        check,
        operation -> operation.setCheck(check),
        result -> WireResults.check(result.getCheck()));
  }

  static Request<FenceHistory> history(String fence, ReadOptions options) {
    FenceHistoryRequest history =
        FenceHistoryRequest.newBuilder()
            .setFence(Utf8.checked("fence name", fence))
            .setConsistency(KvRequests.consistencyOf(options))
            .build();
    return new Request<>(
        Result.OutcomeCase.FENCE_HISTORY,
        KvRequests.kindOf(options),
        options.timeout(),
        history,
        operation -> operation.setFenceHistory(history),
        result -> WireResults.history(fence, result.getFenceHistory()));
  }

  static Request<Long> declareExternal(String fence, long mark) {
    DeclareExternalRequest declare =
        DeclareExternalRequest.newBuilder()
            .setFence(Utf8.checked("fence name", fence))
            .setMark(mark)
            .build();
    return Request.mutation(
        Result.OutcomeCase.DECLARE_EXTERNAL,
        declare,
        operation -> operation.setDeclareExternal(declare),
        result -> result.getDeclareExternal().getRevision());
  }

  static Request<Long> protect(Bytes prefix, String fence) {
    return protect(
        ProtectRequest.newBuilder()
            .setPrefix(prefix.content())
            .setFence(Utf8.checked("fence name", fence))
            .build());
  }

  static Request<Long> protectByLock(Bytes prefix, Bytes lockKey) {
    return protect(
        ProtectRequest.newBuilder()
            .setPrefix(prefix.content())
            .setLockKey(checked(lockKey))
            .build());
  }

  static Request<Long> protectByLockRevision(Bytes prefix, Bytes lockKey) {
    return protect(
        ProtectRequest.newBuilder()
            .setPrefix(prefix.content())
            .setRevisionLockKey(checked(lockKey))
            .build());
  }

  static Request<Long> replaceProtection(Bytes prefix, String fence, List<FenceToken> tokens) {
    return protect(replacing(prefix, tokens).setFence(Utf8.checked("fence name", fence)).build());
  }

  static Request<Long> replaceProtectionByLock(
      Bytes prefix, Bytes lockKey, List<FenceToken> tokens) {
    return protect(replacing(prefix, tokens).setLockKey(checked(lockKey)).build());
  }

  private static ProtectRequest.Builder replacing(Bytes prefix, List<FenceToken> tokens) {
    return ProtectRequest.newBuilder()
        .setPrefix(prefix.content())
        .setReplace(true)
        .addAllGuards(tokens.stream().map(KvRequests::guard).toList());
  }

  private static ByteString checked(Bytes lockKey) {
    if (lockKey.content().isEmpty()) {
      throw new IllegalArgumentException("the key of the lock is empty; give 1 to 4,096 bytes");
    }
    return lockKey.content();
  }

  private static Request<Long> protect(ProtectRequest protect) {
    return Request.mutation(
        Result.OutcomeCase.PROTECT,
        protect,
        operation -> operation.setProtect(protect),
        result -> result.getProtect().getRevision());
  }

  static Request<Long> unprotect(Bytes prefix, List<FenceToken> tokens) {
    UnprotectRequest unprotect =
        UnprotectRequest.newBuilder()
            .setPrefix(prefix.content())
            .addAllGuards(KvRequests.guards(tokens))
            .build();
    return Request.mutation(
        Result.OutcomeCase.UNPROTECT,
        unprotect,
        operation -> operation.setUnprotect(unprotect),
        result -> result.getUnprotect().getRevision());
  }

  static Request<Boolean> delete(String fence, boolean force) {
    DeleteFenceRequest delete =
        DeleteFenceRequest.newBuilder().setFence(fence).setForce(force).build();
    return Request.mutation(
        Result.OutcomeCase.DELETE_FENCE,
        delete,
        operation -> operation.setDeleteFence(delete),
        result -> result.getDeleteFence().getExisted());
  }

  static Request<FenceList> page(FenceList after, int limit, ReadOptions options) {
    return page(after, limit, options, WireResults::fences);
  }

  static <T> Request<T> page(
      FenceList after, int limit, ReadOptions options, Function<ListFencesResponse, T> convert) {
    ListFencesRequest.Builder page =
        ListFencesRequest.newBuilder()
            .setConsistency(KvRequests.consistencyOf(options))
            .setLimit(limit);
    if (!after.fences().isEmpty()) {
      page.setAfterFence(after.fences().get(after.fences().size() - 1).fence());
    }
    if (!after.protections().isEmpty()) {
      page.setAfterPrefix(
          after.protections().get(after.protections().size() - 1).prefix().content());
    }
    ListFencesRequest list = page.build();
    return new Request<>(
        Result.OutcomeCase.LIST_FENCES,
        KvRequests.kindOf(options),
        options.timeout(),
        list,
        operation -> operation.setListFences(list),
        result -> convert.apply(result.getListFences()));
  }
}
