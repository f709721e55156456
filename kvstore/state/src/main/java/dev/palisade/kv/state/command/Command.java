package dev.palisade.kv.state.command;

import dev.palisade.kv.access.Credential;
import dev.palisade.kv.access.Role;
import dev.palisade.raft.FeatureLevel;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A command of the key-value state machine: the content of a log entry of kind COMMAND. Byte arrays
 * are never changed after construction.
 */
public sealed interface Command {
  /**
   * Whether it reads the past or leased keys from the store, so that the changes of all earlier
   * commands must be there.
   */
  default boolean readsRows() {
    return this instanceof Compact
        || this instanceof ExpireLeases
        || this instanceof RevokeLeases
        || this instanceof EndHoldings
        || (this instanceof Txn txn && txn.root.readsThePast());
  }

  /** The feature level from which the log may contain it. */
  default int featureLevel() {
    return switch (this) {
      case Txn txn when txn.endLease != 0 -> FeatureLevel.SAFE_DEFAULTS;
      case Txn(var root, _, var dialect, _) ->
          root.allFences().isEmpty() ? dialect.featureLevel : FeatureLevel.ONE_TRANSACTION;
      case RevokeLease(_, var guards) when !guards.isEmpty() -> FeatureLevel.ONE_TRANSACTION;
      case ProtectByLock(_, var lock) when lock.requiresRevision() -> FeatureLevel.REVISION_PROOFS;
      case Grant grant when grant.force -> FeatureLevel.SAFE_DEFAULTS;
      case ReplaceProtection _, RevokeLeases _ -> FeatureLevel.SAFE_DEFAULTS;
      case SpareAcquire _ -> FeatureLevel.SPARE_LEASES;
      case ProtectByLock _, GrantLeaseAs _ -> FeatureLevel.ANY_NODE;
      case ChangeAccessIf(_, var change, _) ->
          Math.max(FeatureLevel.ANY_NODE, change.featureLevel());
      case AddCredential(_, Credential.Bcrypt _) -> FeatureLevel.IN_PLACE;
      case CheckpointLeases(_, var leases) when leases.stream().anyMatch(each -> each.lease < 0) ->
          FeatureLevel.ANY_NODE;
      case ExpireLeases(_, var leases) when leases.stream().anyMatch(each -> each.lease < 0) ->
          FeatureLevel.ANY_NODE;
      case Freeing _ -> FeatureLevel.DRAINING;
      default -> FeatureLevel.OLDEST;
    };
  }

  /** A transaction. Single puts and deletions are frequent, and have shorter entries. */
  sealed interface Write extends Command {
    Step.Choice root();

    /** Tokens that must be live, whichever steps run. */
    List<Guard> guards();

    default Dialect dialect() {
      return Dialect.PAGED;
    }
  }

  /**
   * Sets one key.
   *
   * @param lease to which the key is attached; 0 for none
   */
  record Put(byte[] key, byte[] value, List<Guard> guards, boolean returnPrevious, long lease)
      implements Write {
    /** Without a lease. */
    public Put(byte[] key, byte[] value, List<Guard> guards, boolean returnPrevious) {
      this(key, value, guards, returnPrevious, 0);
    }

    @Override
    public Step.Choice root() {
      return Step.Choice.of(new Step.Put(key, value, lease, returnPrevious));
    }
  }

  /** Deletes the keys of a range. */
  record Delete(KeyRange range, List<Guard> guards, boolean returnPrevious) implements Write {
    @Override
    public Step.Choice root() {
      return Step.Choice.of(new Step.Delete(range, returnPrevious));
    }
  }

  /**
   * Runs a tree of steps, all or none; see {@link Step}.
   *
   * @param endLease a lease of the caller that ends after the steps, unless they are refused or the
   *     lease has many keys; 0 for none
   */
  record Txn(Step.Choice root, List<Guard> guards, Dialect dialect, long endLease)
      implements Write {
    /** One that ends no lease. */
    public Txn(Step.Choice root, List<Guard> guards, Dialect dialect) {
      this(root, guards, dialect, 0);
    }
  }

  /** Drops versions that no read at or after {@code revision} can see. */
  record Compact(long revision) implements Command {}

  /**
   * Mints a token.
   *
   * @param parent a live token; when it ends, the new one ends too; null for none
   * @param force whether it takes the lock of this name from its holders. Below feature level 16,
   *     every grant does
   */
  record Grant(
      String fence, String holder, boolean onlyIfFree, @Nullable Guard parent, boolean force)
      implements Command {
    /** One that is not forced. */
    public Grant(String fence, String holder, boolean onlyIfFree, @Nullable Guard parent) {
      this(fence, holder, onlyIfFree, parent, false);
    }

    /** Without a parent. */
    public Grant(String fence, String holder, boolean onlyIfFree) {
      this(fence, holder, onlyIfFree, null);
    }
  }

  /** Ends a grant. */
  record Release(Guard guard) implements Command {}

  /** Declares an external fence, whose tokens another system issues. */
  record DeclareExternal(String fence, long mark) implements Command {}

  /** Protects a prefix: writes below it need a token of the fence. */
  record Protect(byte[] prefix, String fence) implements Command {}

  /** Protects a prefix: writes below it must show that their client holds the lock. */
  record ProtectByLock(byte[] prefix, LockKeys lock) implements Command {}

  /**
   * Protects a prefix in place of its present protection, if it has one.
   *
   * @param guards as for {@link Unprotect}
   */
  record ReplaceProtection(byte[] prefix, Protector by, List<Guard> guards) implements Command {}

  /** Ends a protection. */
  record Unprotect(byte[] prefix, List<Guard> guards) implements Command {}

  /**
   * Records tokens that reads presented and the leader refused, because reads are not in the log.
   * It skips those that are live by now.
   */
  record NoteRefusals(List<Guard> tokens) implements Command {}

  /** Opens a session; its id is the entry's index. */
  record OpenSession(long ttlMillis) implements Command {}

  /** Closes a session; does nothing if it does not exist. */
  record CloseSession(long session) implements Command {}

  /** Expires sessions that were silent for longer than their time to live. */
  record ExpireSessions(List<Long> sessions) implements Command {}

  /** The commands that free what others have left behind. */
  sealed interface Freeing extends Command {}

  /**
   * Removes a fence with its history; does nothing if it does not exist.
   *
   * @param evenIfLive also if it is external, or has a live token without a lease
   */
  record DeleteFence(String fence, boolean evenIfLive) implements Freeing {}

  /** Drops the answers that clients have acknowledged outside of a mutation. */
  record DropAnswers(List<Acknowledged> sessions) implements Freeing {}

  /** The client of a session needs no answer below this sequence. */
  record Acknowledged(long session, long belowSequence) {}

  /** Ends those of these sessions that no entry after this index has used. */
  record EndIdleSessions(List<Long> sessions, long unusedSinceIndex) implements Freeing {}

  /** Ends the sessions of a principal, and as many of its leases as one command may. */
  record EndHoldings(String principal) implements Freeing {}

  /** The commands of leases. */
  sealed interface LeaseCommand extends Command {}

  /** Begins a lease; its id derives from the entry's index. */
  record GrantLease(long ttlMillis) implements LeaseCommand {}

  /**
   * Begins a lease, which may live longer than one of {@link GrantLease}.
   *
   * @param lease its id, which no lease may have; 0 derives it from the entry's index
   */
  record GrantLeaseAs(long lease, long ttlMillis) implements LeaseCommand {}

  /**
   * Takes a lock or a place, and picks a spare id for the lease of the client's next attempt.
   *
   * @param ttlMillis if not 0, the lease has a spare id and begins here, unless the lock refuses
   */
  record SpareAcquire(Acquire acquire, long ttlMillis) implements LeaseCommand {}

  /**
   * Renews leases through the log. Most renewals are not in the log; these are, because another
   * entry in flight could end the lease, or because a checkpoint shortened it.
   */
  record RenewLeases(List<Long> leases) implements LeaseCommand {}

  /**
   * Records the remaining time of leases that were not renewed for a while, so that repeated
   * elections do not keep them forever. It has no effect on leases in another term. One without
   * leases is a check of the claims in locks.
   *
   * @param leases by id, ascending as unsigned numbers
   */
  record CheckpointLeases(long term, List<Remaining> leases) implements LeaseCommand {}

  /**
   * Ends leases that were not renewed in time. It has no effect in another term, because the new
   * leader has restarted the time of every lease. It also has none on a lease that was renewed
   * through the log since.
   *
   * @param leases by id, ascending as unsigned numbers
   */
  record ExpireLeases(long term, List<Expiring> leases) implements LeaseCommand {}

  /**
   * Ends a lease if all tokens are live. If it does not exist, no {@link SpareAcquire} can begin it
   * afterwards.
   */
  record RevokeLease(long lease, List<Guard> guards) implements LeaseCommand {}

  /**
   * Revokes leases of the caller at one revision. It stops before a lease of another principal, and
   * before one that would make it end too much at once.
   */
  record RevokeLeases(List<Long> leases) implements LeaseCommand {}

  /**
   * A lease of a checkpoint.
   *
   * @param renewals as the leader knew them when it decided
   */
  record Remaining(long lease, long renewals, long remainingMillis) {}

  /**
   * A lease to end.
   *
   * @param renewals as the leader knew them when it decided
   */
  record Expiring(long lease, long renewals) {}

  /** The commands of locks. */
  sealed interface LockCommand extends Command {}

  /**
   * Takes a lock, or a place at the end of its queue. The ticket derives from the entry's index.
   */
  record Acquire(String lock, long lease, String holder, LockShare share, boolean onlyIfFree)
      implements LockCommand {}

  /** Gives up a place; does nothing if it does not exist. */
  record Leave(String lock, long ticket) implements LockCommand {}

  /** Publishes a value of the holder of a lock, for those who observe the lock. */
  record Proclaim(Guard guard, byte[] value) implements LockCommand {}

  /** The commands that change who may do what. */
  sealed interface AccessCommand extends Command {}

  /** Defines a role, or replaces it. */
  record PutRole(Role role) implements AccessCommand {}

  /** Takes a role from all principals, and drops it. */
  record DropRole(String role) implements AccessCommand {}

  /** Adds a principal, or replaces its roles. */
  record PutPrincipal(String principal, List<String> roles) implements AccessCommand {}

  /** Drops a principal with its credentials. */
  record DropPrincipal(String principal) implements AccessCommand {}

  /** Adds a credential; its id derives from the entry's index. */
  record AddCredential(String principal, Credential credential) implements AccessCommand {}

  /** Revokes the credential with this id. */
  record DropCredential(String principal, long credential) implements AccessCommand {}

  /** Starts or stops enforcing roles. */
  record EnforceRoles(boolean enforced) implements AccessCommand {}

  /**
   * Makes a change only if the roles and principals still have this version.
   *
   * @param administrator for {@link EnforceRoles}: the principal that must be able to undo it,
   *     instead of the caller; otherwise empty
   */
  record ChangeAccessIf(long version, AccessCommand change, String administrator)
      implements Command {}

  /** The commands of quotas. */
  sealed interface QuotaCommand extends Command {
    /** The prefix of the keys that the quota counts; empty for all keys. */
    byte[] prefix();
  }

  /**
   * Limits the bytes of all keys with a prefix, and of their values. If the prefix has many keys,
   * each command counts only some of them: repeat it until the outcome says that all are counted.
   */
  record SetQuota(byte[] prefix, long limitBytes) implements QuotaCommand {}

  /** Ends a quota. */
  record RemoveQuota(byte[] prefix) implements QuotaCommand {}

  /** A token that a write presents. */
  record Guard(String fence, long token) {}

  /**
   * Keys [from, toExclusive).
   *
   * @param toExclusive null for the end of the key space
   */
  record KeyRange(byte[] from, byte @Nullable [] toExclusive) {
    /** Just one key. */
    public static KeyRange ofKey(byte[] key) {
      byte[] end = Arrays.copyOf(key, key.length + 1);
      return new KeyRange(key, end);
    }
  }
}
