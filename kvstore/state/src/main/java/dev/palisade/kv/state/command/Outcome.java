package dev.palisade.kv.state.command;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of a command. A refusal ({@link Refused}) changes nothing; a session keeps it like any
 * answer, so that a retry gets the same one.
 */
public sealed interface Outcome {
  record PutDone(long revision, long hlc, @Nullable KeyValue previous) implements Outcome {}

  record DeleteDone(long revision, long hlc, long deleted, List<KeyValue> previous)
      implements Outcome {}

  record TxnDone(StepResult.Chosen root, long hlc, Dialect dialect, boolean leaseEnded)
      implements Outcome {
    public TxnDone(StepResult.Chosen root, long hlc, Dialect dialect) {
      this(root, hlc, dialect, false);
    }

    /** Returns a copy that says that the lease has ended. */
    public TxnDone withLeaseEnded() {
      return new TxnDone(root, hlc, dialect, true);
    }
  }

  record Compacted(long compactedRevision) implements Outcome {}

  record Granted(long token, long hlc, @Nullable FenceState previous) implements Outcome {}

  record Released(long revision, long hlc) implements Outcome {}

  record ExternalDeclared(long revision) implements Outcome {}

  record Protected(long revision) implements Outcome {}

  record Unprotected(long revision) implements Outcome {}

  /** How many of the tokens were still refused. */
  record RefusalsNoted(int count) implements Outcome {}

  record SessionOpened(long session, long ttlMillis) implements Outcome {}

  record SessionClosed() implements Outcome {}

  record SessionsExpired(int count) implements Outcome {}

  record FenceDeleted(boolean existed, long revision) implements Outcome {}

  record AnswersDropped() implements Outcome {}

  /**
   * So many sessions and leases of a principal ended.
   *
   * @param leasesLeft for the next command
   */
  record HoldingsEnded(int sessions, int leases, long leasesLeft) implements Outcome {}

  /** The results of commands for leases. */
  sealed interface OfLease extends Outcome {}

  record LeaseGranted(long lease, long ttlMillis) implements OfLease {}

  /** All leases were renewed except these, which had ended before. */
  record LeasesRenewed(List<Long> ended) implements OfLease {}

  /** How many leases had not been renewed since the leader decided. */
  record LeasesCheckpointed(int count) implements OfLease {}

  /** How many leases ended. */
  record LeasesExpired(int count) implements OfLease {}

  record LeaseRevoked(boolean existed, long deletedKeys, long revision) implements OfLease {}

  /** So many of the named leases, counted from the first, do not exist any more. */
  record LeasesRevoked(int count) implements OfLease {}

  /** The results of commands for locks. */
  sealed interface OfLock extends Outcome {}

  /**
   * The lock is held, or the place waits.
   *
   * @param token 0 while it waits
   * @param position 0 if it holds the lock
   * @param state of the fence after the command
   */
  record Acquired(long ticket, long token, long position, FenceState state) implements OfLock {}

  /**
   * The same, with an id for a later lease.
   *
   * @param granted null if the lease existed before
   */
  record SpareAcquired(Acquired place, @Nullable LeaseGranted granted, long spareLease)
      implements OfLock {}

  /**
   * @param token that was released; 0 if the place did not hold the lock
   */
  record Left(boolean existed, long token, long revision) implements OfLock {}

  record Proclaimed(long revision, long hlc) implements OfLock {}

  /**
   * The command changed the roles or principals.
   *
   * @param id of the credential, if the command added one
   */
  record AccessChanged(long id) implements Outcome {}

  /**
   * The quota has this limit now.
   *
   * @param usedBytes by the keys that were counted so far
   * @param counted whether all keys were counted, so that the limit is in force
   */
  record QuotaSet(long usedBytes, boolean counted) implements Outcome {}

  record QuotaRemoved() implements Outcome {}

  /** The command changed nothing, for this reason. */
  sealed interface Refused extends Outcome {}

  /** The token of a guard is not live. */
  record Fenced(Reason reason, long presentedToken, FenceState state) implements Refused {
    /** Why a token was refused. Stored answers contain the codes: never reorder. */
    public enum Reason {
      STALE,
      NEVER_MINTED,
      RELEASED,
      HELD,
      NO_SUCH_FENCE,
      /** The parent of this token is not live. */
      PARENT_ENDED
    }
  }

  /** A write below a protected prefix has no token of the fence. */
  record Unguarded(byte[] key, byte[] prefix, String fence) implements Refused {}

  /** A write below a protected prefix does not show that its client holds the lock. */
  record NotHolder(byte[] key, byte[] prefix, LockKeys lock) implements Refused {}

  /**
   * A key cannot enter the queue of an etcd lock yet, because it is the turn of the native lock of
   * that name. Its lease has a claim on a later turn, as long as its client tries again.
   */
  record LockedNatively(byte[] key, String lock) implements Refused {}

  /**
   * The command would exceed the quota of a prefix.
   *
   * @param usedBytes before the command
   * @param addedBytes by the command
   */
  record OverQuota(byte[] prefix, long usedBytes, long limitBytes, long addedBytes)
      implements Refused {}

  /** The caller may not do this; the message names what it lacks. */
  record Denied(Reason reason, String message) implements Refused {
    /** Why. Stored answers contain the codes: never reorder. */
    public enum Reason {
      /** It is not a known principal, or its credential was revoked. */
      UNKNOWN_CALLER,
      /** Its roles do not allow it. */
      NOT_ALLOWED
    }
  }

  /** The command is invalid in this state; the message says why. */
  record Invalid(String message) implements Refused {}

  /** Like {@link Invalid}, for a reason that programs act on. */
  record Impossible(Reason reason, String message) implements Refused {
    /** Why. Stored answers contain the codes: never reorder. */
    public enum Reason {
      FUTURE_REVISION,
      /** A put keeps the value or the lease of an absent key. */
      NO_SUCH_KEY,
      LEASE_EXISTS,
      ANSWER_TOO_LONG,
      /** The roles or principals have another version. */
      CHANGED
    }
  }

  /**
   * A limit is reached; the same command may succeed later, with a new sequence. Below the feature
   * level that drains, the state machine answers {@link Invalid} instead.
   */
  record NoRoom(String message) implements Refused {}

  /** The requested revision is compacted. */
  record RevisionCompacted(long compactedRevision) implements Refused {}

  /** The session expired, was closed, or never existed. */
  record NoSuchSession(long session) implements Refused {}

  /** The lease expired, was revoked, or never existed. */
  record LeaseEnded(long lease) implements Refused {}

  /**
   * The request asked for a short answer, and this command reads more. A session does not keep this
   * outcome: the leader proposes the command again once it has room for a long answer.
   */
  record AnswerNotShort() implements Refused {}

  /**
   * The result of reading a range.
   *
   * @param count all keys of the range for the shape COUNT and for a whole range, otherwise -1
   * @param more there are more keys in the range than were returned
   */
  record RangeResult(List<KeyValue> pairs, long count, boolean more) {
    /** Stands for a range that is read later. */
    public static final RangeResult LEFT_OUT = new RangeResult(List.of(), 0, false);
  }

  /** One version of a key. */
  record KeyValue(
      byte[] key,
      byte[] value,
      long createRevision,
      long modRevision,
      long version,
      long hlc,
      long lease) {}

  /**
   * The state of a fence.
   *
   * @param parent the token whose end also ends the current one; null for none
   */
  record FenceState(
      String fence,
      FenceKind kind,
      long currentToken,
      String holder,
      long sinceHlc,
      boolean released,
      Command.@Nullable Guard parent) {
    /** Without a parent. */
    public FenceState(
        String fence,
        FenceKind kind,
        long currentToken,
        String holder,
        long sinceHlc,
        boolean released) {
      this(fence, kind, currentToken, holder, sinceHlc, released, null);
    }
  }

  /** Who issues the tokens. Codes are on disk: never reorder. */
  enum FenceKind {
    MINTED,
    EXTERNAL
  }
}
