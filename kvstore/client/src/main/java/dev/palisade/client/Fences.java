package dev.palisade.client;

import dev.palisade.proto.kv.GrantRequest;
import dev.palisade.proto.kv.ListFencesResponse;
import dev.palisade.proto.kv.Protection;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * Fences issue rising tokens, and the store checks the token of every write that carries one.
 * Thread-safe. Calls end in the same ways as those of {@link PalisadeClient}.
 */
public final class Fences {
  private static final int LONGEST_PAGE = 10_000;

  private final Calls calls;

  Fences(Calls calls) {
    this.calls = calls;
  }

  /**
   * Grants a token that is higher than all earlier ones of this fence. From then on, the store
   * refuses writes with earlier tokens. It replaces another grant, but takes no lock from its
   * holder.
   *
   * @param fence 1 to 256 bytes of UTF-8
   * @param holder free text of up to 256 bytes; refusals show it as evidence
   * @throws FencedException with reason HELD, if a client holds the lock of this name
   */
  public FenceToken grant(String fence, String holder) {
    return calls.await(FenceRequests.grant(grantOf(fence, holder).build()));
  }

  public CompletableFuture<FenceToken> grantAsync(String fence, String holder) {
    return calls.start(FenceRequests.grant(grantOf(fence, holder).build()));
  }

  /**
   * As {@link #grant}, but it also takes the lock of this name from its holders. The store refuses
   * their tokens at once, although they may believe that they still hold it. Those who wait keep
   * waiting until the new token is released. Needs the verb {@code fence.release} too.
   */
  public FenceToken forceGrant(String fence, String holder) {
    return calls.await(FenceRequests.grant(grantOf(fence, holder).setForce(true).build()));
  }

  /**
   * Grants a token unless another grant is live.
   *
   * @throws FencedException with reason HELD and the current holder
   */
  public FenceToken grantIfFree(String fence, String holder) {
    return calls.await(FenceRequests.grant(grantOf(fence, holder).setOnlyIfFree(true).build()));
  }

  public CompletableFuture<FenceToken> grantIfFreeAsync(String fence, String holder) {
    return calls.start(FenceRequests.grant(grantOf(fence, holder).setOnlyIfFree(true).build()));
  }

  /**
   * Grants a token that cannot outlive its parent: for a task that the holder of a lock gives to
   * another process. When the parent is released, replaced or expires, the store refuses both from
   * the same moment on.
   *
   * @param parent a live token of another fence
   * @throws FencedException if the parent is not live, or a client holds the lock of this name
   */
  public FenceToken grantChild(FenceToken parent, String fence, String holder) {
    return calls.await(FenceRequests.grant(childOf(parent, fence, holder)));
  }

  public CompletableFuture<FenceToken> grantChildAsync(
      FenceToken parent, String fence, String holder) {
    return calls.start(FenceRequests.grant(childOf(parent, fence, holder)));
  }

  private static GrantRequest childOf(FenceToken parent, String fence, String holder) {
    return grantOf(fence, holder).setParent(KvRequests.guard(parent)).build();
  }

  private static GrantRequest.Builder grantOf(String fence, String holder) {
    return GrantRequest.newBuilder()
        .setFence(Utf8.checked("fence name", fence))
        .setHolder(Utf8.checked("holder", holder));
  }

  /** Releases a grant; the store refuses its token from then on. Returns the revision. */
  public long release(FenceToken token) {
    return calls.awaitRelease(FenceRequests.release(token));
  }

  public CompletableFuture<Long> releaseAsync(FenceToken token) {
    return calls.start(FenceRequests.release(token));
  }

  /** Whether a write with this token would be accepted now. */
  public FenceCheck check(FenceToken token) {
    return check(token, ReadOptions.linearizable());
  }

  /**
   * Whether a write with this token would be accepted. Of the options, only {@code stale} and the
   * timeout apply.
   */
  public FenceCheck check(FenceToken token, ReadOptions options) {
    return calls.await(FenceRequests.check(token, options));
  }

  public CompletableFuture<FenceCheck> checkAsync(FenceToken token, ReadOptions options) {
    return calls.start(FenceRequests.check(token, options));
  }

  /** Returns the state of a fence. */
  public FenceCheck state(String fence) {
    return calls.await(FenceRequests.check(fence, 0, ReadOptions.linearizable()));
  }

  public CompletableFuture<FenceCheck> stateAsync(String fence) {
    return calls.start(FenceRequests.check(fence, 0, ReadOptions.linearizable()));
  }

  /** Who held a fence, and whose tokens it refused: evidence of holders that wrote too late. */
  public FenceHistory history(String fence) {
    return history(fence, ReadOptions.linearizable());
  }

  /** As {@link #history(String)}. Of the options, only {@code stale} and the timeout apply. */
  public FenceHistory history(String fence, ReadOptions options) {
    return calls.await(FenceRequests.history(fence, options));
  }

  public CompletableFuture<FenceHistory> historyAsync(String fence, ReadOptions options) {
    return calls.start(FenceRequests.history(fence, options));
  }

  /**
   * Declares a fence whose tokens another system issues. The highest token seen is its mark.
   * Returns the revision.
   *
   * @param mark tokens below it are refused; at least 0
   */
  public long declareExternal(String fence, long mark) {
    return calls.await(FenceRequests.declareExternal(fence, mark));
  }

  public CompletableFuture<Long> declareExternalAsync(String fence, long mark) {
    return calls.start(FenceRequests.declareExternal(fence, mark));
  }

  /**
   * Protects a prefix: from then on, every write below it must carry a live token of the fence.
   * That of a {@linkplain AcquireOptions#shared shared} holder does not count. Returns the
   * revision.
   *
   * @param prefix 1 to 4,096 bytes
   */
  public long protect(Bytes prefix, String fence) {
    return calls.await(FenceRequests.protect(prefix, fence));
  }

  public long protect(String prefix, String fence) {
    return protect(Bytes.of(prefix), fence);
  }

  public CompletableFuture<Long> protectAsync(Bytes prefix, String fence) {
    return calls.start(FenceRequests.protect(prefix, fence));
  }

  /**
   * Protects a prefix by a lock that clients build from keys, as those of etcd do: {@code lockKey}
   * itself, or keys with a lease directly below it and a slash, of which the oldest is the
   * holder's. Without any of these, keys after several slashes count. Every write below the prefix
   * must then be in a transaction that {@linkplain Txn#ifCreateRevisionEquals(Bytes, long)
   * compares} the create or mod revision of the holder's key. A value proves nothing, nor does the
   * create revision of {@code lockKey} itself once it is overwritten. Returns the revision.
   */
  public long protectByLock(Bytes prefix, Bytes lockKey) {
    return calls.await(FenceRequests.protectByLock(prefix, lockKey));
  }

  public long protectByLock(String prefix, String lockKey) {
    return protectByLock(Bytes.of(prefix), Bytes.of(lockKey));
  }

  public CompletableFuture<Long> protectByLockAsync(Bytes prefix, Bytes lockKey) {
    return calls.start(FenceRequests.protectByLock(prefix, lockKey));
  }

  /** The same as {@link #protectByLock(Bytes, Bytes)}. */
  public long protectByLockRevision(Bytes prefix, Bytes lockKey) {
    return calls.await(FenceRequests.protectByLockRevision(prefix, lockKey));
  }

  public long protectByLockRevision(String prefix, String lockKey) {
    return protectByLockRevision(Bytes.of(prefix), Bytes.of(lockKey));
  }

  /** The same as {@link #lockProtections}, since each of them requires a revision. */
  public List<LockProtection> lockRevisionProtections(ReadOptions options) {
    return protections(options, Protection::getRequiresRevision);
  }

  /** The prefixes that locks of keys protect. Like {@link #list}, this reads several pages. */
  public List<LockProtection> lockProtections(ReadOptions options) {
    return protections(options, each -> !each.getLockKey().isEmpty());
  }

  private List<LockProtection> protections(ReadOptions options, Predicate<Protection> wanted) {
    List<LockProtection> all = new ArrayList<>();
    for (FenceList after = FenceList.START; after.more(); ) {
      ListFencesResponse page =
          calls.await(FenceRequests.page(after, LONGEST_PAGE, options, response -> response));
      for (Protection each : page.getProtectionsList()) {
        if (wanted.test(each)) {
          all.add(new LockProtection(Bytes.of(each.getPrefix()), Bytes.of(each.getLockKey())));
        }
      }
      after = WireResults.fences(page);
    }
    return all;
  }

  /**
   * Lets this fence protect a prefix in place of whatever protects it now. This is one step, so the
   * prefix is never open. Returns the revision.
   *
   * @param tokens a live token of the fence that protects it now, if that has one
   */
  public long replaceProtection(Bytes prefix, String fence, List<FenceToken> tokens) {
    return calls.await(FenceRequests.replaceProtection(prefix, fence, tokens));
  }

  /**
   * As {@link #replaceProtection}, but afterwards a {@linkplain #protectByLock(Bytes, Bytes) lock
   * of keys} protects the prefix.
   */
  public long replaceProtectionByLock(Bytes prefix, Bytes lockKey, List<FenceToken> tokens) {
    return calls.await(FenceRequests.replaceProtectionByLock(prefix, lockKey, tokens));
  }

  /**
   * Removes a protection by a lock of keys, or one whose fence has no live token. Returns the
   * revision.
   */
  public long unprotect(Bytes prefix) {
    return calls.await(FenceRequests.unprotect(prefix, List.of()));
  }

  public long unprotect(String prefix) {
    return unprotect(Bytes.of(prefix));
  }

  /** Removes a protection; the caller holds a live token of its fence. Returns the revision. */
  public long unprotect(Bytes prefix, FenceToken token) {
    return calls.await(FenceRequests.unprotect(prefix, List.of(token)));
  }

  public long unprotect(String prefix, FenceToken token) {
    return unprotect(Bytes.of(prefix), token);
  }

  public CompletableFuture<Long> unprotectAsync(Bytes prefix, List<FenceToken> tokens) {
    return calls.start(FenceRequests.unprotect(prefix, tokens));
  }

  /**
   * Removes a fence that is free, with its history. Its tokens stay refused. Needs the verb {@code
   * admin}.
   *
   * @return whether it existed
   * @throws FencedException if it has a live token
   * @throws InvalidRequestException if it is external, protects a prefix, or clients hold or await
   *     it as a lock
   */
  public boolean delete(String fence) {
    return calls.await(FenceRequests.delete(fence, false));
  }

  /**
   * As {@link #delete}, but also if the fence is external or has a token from {@link #grant}. That
   * token ends; an external mark is lost.
   */
  public boolean forceDelete(String fence) {
    return calls.await(FenceRequests.delete(fence, true));
  }

  /**
   * All fences and protected prefixes, by name. This reads several pages, each at its own revision,
   * so it may or may not see concurrent changes.
   */
  public FenceList list() {
    return list(ReadOptions.linearizable());
  }

  public FenceList list(ReadOptions options) {
    FenceList all = FenceList.START;
    while (all.more()) {
      all = all.with(page(all, LONGEST_PAGE, options));
    }
    return all;
  }

  public CompletableFuture<FenceList> listAsync(ReadOptions options) {
    return listFrom(FenceList.START, options);
  }

  /**
   * One page of {@link #list}: the fences and protected prefixes after those already listed.
   *
   * @param after the previous page; {@link FenceList#START} for the first
   * @param limit the largest number of fences and prefixes together, 1 to 10,000; a page has fewer
   *     if their names are long
   */
  public FenceList page(FenceList after, int limit, ReadOptions options) {
    return calls.await(FenceRequests.page(after, limit, options));
  }

  private CompletableFuture<FenceList> listFrom(FenceList before, ReadOptions options) {
    return calls
        .start(FenceRequests.page(before, LONGEST_PAGE, options))
        .thenCompose(
            page -> {
              FenceList all = before.with(page);
              return all.more() ? listFrom(all, options) : CompletableFuture.completedFuture(all);
            });
  }
}
