package dev.palisade.recipes.shards;

import dev.palisade.client.KeyValue;
import dev.palisade.client.Lease;
import dev.palisade.client.LossReason;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.TxnResult;
import dev.palisade.client.WriteOptions;
import dev.palisade.recipes.internal.Loop;
import dev.palisade.recipes.internal.Problem;
import dev.palisade.recipes.internal.StoredForm;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A member's key and its lease. Only one process can have the key of a name, and only that one
 * takes shards. Thread-safe.
 */
final class Membership {
  private final PalisadeClient client;
  private final GroupKeys keys;
  private final ShardOptions options;
  private final ShardOwner self;
  private final Consumer<LossReason> onLost;
  private final Problem conflicts;
  private volatile @Nullable Lease lease;

  /** The newest lease, also after it is lost. */
  private volatile long leaseId;

  private volatile long joinedRevision;
  private volatile boolean isClosed;

  // Only the member's thread uses these.
  private long waitingSinceNanos = System.nanoTime();
  private @Nullable Thread entering;

  Membership(
      PalisadeClient client,
      GroupKeys keys,
      ShardOptions options,
      ShardOwner self,
      Consumer<LossReason> onLost) {
    this.client = client;
    this.keys = keys;
    this.options = options;
    this.self = self;
    this.onLost = onLost;
    conflicts = new Problem(keys.subject());
  }

  /** Null unless this process is the member. For any thread. */
  @Nullable Lease lease() {
    return lease;
  }

  /** Becomes the member, unless another process has the name. It blocks. */
  void enter() {
    long defined = new GroupSetUp(client, keys).ensure(options.definition());
    String key = keys.member(self.member());
    Optional<KeyValue> present = client.get(key).kv();
    if (present.isPresent()) {
      if (isOfAnother(present.get())) {
        return;
      }
      client.leases().revoke(leaseId); // After an outage, the store gives it its full time again.
    }
    if (isClosed) {
      return;
    }
    Lease next = client.leases().grant(options.ttl);
    leaseId = next.id();
    try {
      TxnResult joined =
          client
              .txn()
              .ifAbsent(key)
              .ifModRevisionEquals(keys.definition(), defined)
              .thenPut(key, StoredForm.write(self), WriteOptions.none().attachedTo(next))
              .commit();
      if (joined.succeeded()) {
        joinedRevision = joined.revision();
        lease = next.onLost(onLost);
      }
    } finally {
      if (lease == null || isClosed) {
        var unused = next.closeAsync();
      }
    }
  }

  /** Enters on a thread of its own, so that an outage does not hold up the handlers' limits. */
  void enterAgain(GroupState state, Loop loop, long now) {
    if ((entering != null && entering.isAlive()) || lease != null || isNameTaken(state, now)) {
      return;
    }
    entering =
        Loop.daemon(
            keys.subject(),
            () -> {
              try {
                enter();
                loop.wake();
              } catch (RuntimeException failure) {
                LockSupport.parkNanos(loop.report(failure).toNanos());
              }
            });
    entering.start();
  }

  /** Whether another process has the name. A killed one keeps it for its time to live. */
  private boolean isNameTaken(GroupState state, long now) {
    KeyValue present = state.members().get(self.member());
    if (present == null || !isOfAnother(present)) {
      waitingSinceNanos = now;
      return false;
    }
    if (now - waitingSinceNanos > 2 * options.ttl.toNanos()) {
      conflicts.report(
          "another process is the member '%s', so this one stands by; give each its own name"
              .formatted(self.member()),
          null);
    }
    return true;
  }

  private boolean isOfAnother(KeyValue member) {
    return leaseId == 0 || member.lease() != leaseId;
  }

  /** Whether the state shows that this process has joined. */
  boolean isShownBy(GroupState state) {
    return lease != null && state.revision() >= joinedRevision;
  }

  /**
   * Ends the membership if its lease is lost, or somebody has deleted its key.
   *
   * @param needsKey false while the member leaves, because it deletes the key itself then
   */
  void check(GroupState state, boolean needsKey) {
    KeyValue present = state.members().get(self.member());
    boolean lacksKey = isShownBy(state) && (present == null || isOfAnother(present));
    Lease current = lease;
    if (current != null && (!current.isHeld() || (needsKey && lacksKey))) {
      lease = null;
      var unused = current.closeAsync();
    }
  }

  /** Ends the lease, and with it the member's keys. */
  void close() {
    isClosed = true;
    Lease current = lease;
    lease = null;
    if (current != null) {
      current.close();
    }
  }
}
