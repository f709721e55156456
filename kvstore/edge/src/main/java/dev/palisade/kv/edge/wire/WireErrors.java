package dev.palisade.kv.edge.wire;

import com.google.protobuf.ByteString;
import dev.palisade.kv.access.Proof;
import dev.palisade.kv.state.command.Command.Guard;
import dev.palisade.kv.state.command.Keys;
import dev.palisade.kv.state.command.Limits.Breach;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Outcome.FenceState;
import dev.palisade.proto.kv.ChangeRefusedDetail;
import dev.palisade.proto.kv.ClockSkewDetail;
import dev.palisade.proto.kv.CompactedDetail;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.FencedDetail;
import dev.palisade.proto.kv.InvalidReason;
import dev.palisade.proto.kv.LeaseEndedDetail;
import dev.palisade.proto.kv.NotLeaderDetail;
import dev.palisade.proto.kv.OverQuotaDetail;
import dev.palisade.proto.kv.OverloadedDetail;
import dev.palisade.proto.kv.SessionExpiredDetail;
import dev.palisade.proto.kv.TooLargeDetail;
import dev.palisade.proto.kv.UnguardedDetail;
import java.util.HexFormat;

/** Every error that a client can get. */
public final class WireErrors {
  /** For a former holder. With a new token, it would write what it made in its old turn. */
  public static final String STOP = "stop this work, and drop its results";

  /** Follows the advice to show a proof. One that is looked up later may be the successor's. */
  public static final String OWN_PROOF =
      "never look it up before a write; if you have none, or it fails, stop this work";

  /** Ends the advice to prove a lock. */
  public static final String OR_STOP = ", or stop this work";

  /** Explains a refusal of a write that carries a live token. */
  public static final String NO_READER = "the token of a shared lock proves no write";

  /** Explains a refusal of a write whose compare of the create revision holds. */
  public static final String IF_OVERWRITTEN =
      "if the lock is one key that has been overwritten, compare the mod revision of your own put";

  /** The shortest pause that a client is asked for after a refusal. */
  public static final long LEAST_RETRY_MILLIS = 20;

  private static final int MOST_CHARACTERS = 2_000;

  /** Each retry costs an entry of the log. */
  private static final long NO_ROOM_MILLIS = 50;

  private static final long SPACE_SOON_MILLIS = 200;

  private WireErrors() {}

  /** The state machine refused the operation. */
  public static Error of(Outcome.Refused refused) {
    return switch (refused) {
      case Outcome.Fenced fenced -> fenced(fenced);
      case Outcome.Unguarded(var key, var prefix, var fence) ->
          refused(
                  ErrorCode.UNGUARDED,
                  "key %s lies below the protected prefix %s; give the token of fence '%s' that your own grant or lock returned before this work began; %s; %s"
                      .formatted(show(key), show(prefix), fence, NO_READER, OWN_PROOF))
              .setUnguarded(
                  UnguardedDetail.newBuilder()
                      .setKey(WireValues.bytes(key))
                      .setPrefix(WireValues.bytes(prefix))
                      .setFence(fence))
              .build();
      case Outcome.NotHolder notHolder -> notHolder(notHolder);
      case Outcome.LockedNatively locked -> lockedNatively(locked);
      case Outcome.OverQuota over -> overQuota(over);
      case Outcome.Denied(var reason, var message) ->
          refused(
                  switch (reason) {
                    case UNKNOWN_CALLER -> ErrorCode.UNKNOWN_CALLER;
                    case NOT_ALLOWED -> ErrorCode.NOT_ALLOWED;
                  },
                  message)
              .build();
      case Outcome.Invalid(var message) -> invalid(message);
      case Outcome.Impossible(var reason, var message) ->
          invalid(message).toBuilder().setReason(reason(reason)).build();
      case Outcome.NoRoom(var message) -> noRoom(message);
      case Outcome.RevisionCompacted(var compactedRevision) ->
          refused(
                  ErrorCode.COMPACTED,
                  "the requested revision is below the compacted revision "
                      + compactedRevision
                      + "; read at or after it")
              .setCompacted(CompactedDetail.newBuilder().setCompactedRevision(compactedRevision))
              .build();
      case Outcome.NoSuchSession(var session) -> sessionExpired(session);
      case Outcome.AnswerNotShort() -> answersWait();
      case Outcome.LeaseEnded(var lease) ->
          refused(
                  ErrorCode.LEASE_ENDED,
                  "lease %d has ended or never existed; stop the work that it covered, and grant another one for new work"
                      .formatted(lease))
              .setLeaseEnded(LeaseEndedDetail.newBuilder().setLease(lease))
              .build();
    };
  }

  /** Tells an unknown caller which certificate it showed; the state's own texts never change. */
  public static Error namingCaller(Error error, Proof shown) {
    return error.getCode() == ErrorCode.UNKNOWN_CALLER
            && shown instanceof Proof.Certificate(var name, _)
        ? error.toBuilder()
            .setMessage(error.getMessage() + "; this call showed the certificate of '" + name + "'")
            .build()
        : error;
  }

  private static InvalidReason reason(Outcome.Impossible.Reason reason) {
    return switch (reason) {
      case FUTURE_REVISION -> InvalidReason.FUTURE_REVISION;
      case NO_SUCH_KEY -> InvalidReason.NO_SUCH_KEY;
      case LEASE_EXISTS -> InvalidReason.LEASE_EXISTS;
      case ANSWER_TOO_LONG -> InvalidReason.ANSWER_TOO_LONG;
      case CHANGED -> InvalidReason.CHANGED;
    };
  }

  private static Error notHolder(Outcome.NotHolder refusal) {
    return refused(
            ErrorCode.UNGUARDED,
            "key %s lies below the protected prefix %s, but the write does not prove the etcd lock %s; write in a transaction that compares the create revision that your own lock returned before this work began; %s%s"
                .formatted(
                    Keys.show(refusal.key()),
                    Keys.show(refusal.prefix()),
                    Keys.show(refusal.lock().key()),
                    IF_OVERWRITTEN,
                    OR_STOP))
        .setUnguarded(
            UnguardedDetail.newBuilder()
                .setKey(WireValues.bytes(refusal.key()))
                .setPrefix(WireValues.bytes(refusal.prefix()))
                .setLockKey(WireValues.bytes(refusal.lock().key())))
        .build();
  }

  /** It names no holder, because the caller may have no right to that lock. */
  private static Error lockedNatively(Outcome.LockedNatively refusal) {
    FenceState state =
        new FenceState(
            refusal.lock(), Outcome.FenceKind.MINTED, 0, "a client of the native lock", 0, false);
    return refused(
            ErrorCode.FENCED,
            "the native lock '%s' is held or awaited, and key %s would take the same lock, because it ends with the id of its lease; try again within a second to keep your turn, or, if the key is no lock but an entry of a registry, rename the native lock"
                .formatted(refusal.lock(), Keys.show(refusal.key())))
        .setFenced(
            FencedDetail.newBuilder()
                .setReason(FencedDetail.Reason.HELD)
                .setState(WireValues.fence(state)))
        .build();
  }

  private static Error overQuota(Outcome.OverQuota over) {
    return refused(
            ErrorCode.OVER_QUOTA,
            "the write adds %,d bytes below prefix %s, where %,d of %,d are used; delete keys there, or raise the quota"
                .formatted(
                    over.addedBytes(), show(over.prefix()), over.usedBytes(), over.limitBytes()))
        .setOverQuota(
            OverQuotaDetail.newBuilder()
                .setPrefix(WireValues.bytes(over.prefix()))
                .setUsedBytes(over.usedBytes())
                .setLimitBytes(over.limitBytes())
                .setAddedBytes(over.addedBytes()))
        .build();
  }

  /** The request exceeds a limit; this was found before anything was proposed. */
  public static Error of(Breach breach) {
    return switch (breach) {
      case Breach.TooLarge(var what, var actual, var limit, var message) ->
          refused(ErrorCode.TOO_LARGE, message)
              .setTooLarge(
                  TooLargeDetail.newBuilder().setWhat(what).setActual(actual).setLimit(limit))
              .build();
      case Breach.Malformed(var message) -> invalid(message);
    };
  }

  /** The request is invalid; the message says why. */
  public static Error invalid(String message) {
    // It may quote what the client sent, and must fit into the trailers of a call.
    String fits =
        message.length() <= MOST_CHARACTERS ? message : message.substring(0, MOST_CHARACTERS) + "…";
    return refused(ErrorCode.INVALID, fits).build();
  }

  public static Error sessionExpired(long session) {
    return refused(
            ErrorCode.SESSION_EXPIRED,
            "session %d expired, was closed, or never existed; open a new one".formatted(session))
        .setSessionExpired(SessionExpiredDetail.newBuilder().setSession(session))
        .build();
  }

  /** Refused for now; the client may try again soon. */
  public static Error overloaded(String what) {
    return overloaded(what, LEAST_RETRY_MILLIS);
  }

  /** Refused for now; the client may try again after this pause. */
  public static Error overloaded(String what, long retryMillis) {
    return refused(ErrorCode.OVERLOADED, what + "; try again in " + retryMillis + " ms or later")
        .setOverloaded(OverloadedDetail.newBuilder().setRetryAfterMillis(retryMillis))
        .build();
  }

  /** Refused until there is more space on the disk. */
  public static Error diskFull(String what, long retryMillis) {
    Error.Builder error = overloaded(what, retryMillis).toBuilder();
    error.getOverloadedBuilder().setDiskFull(true);
    return error.build();
  }

  /** Refused for space, but there may be some in a moment. Clients do not slow down for that. */
  public static Error noSpaceYet(String what) {
    return diskFull(what, SPACE_SOON_MILLIS);
  }

  /** Whether it was refused for space, and waiting is of no use. */
  public static boolean isOutOfSpace(Error error) {
    return error.getOverloaded().getDiskFull()
        && error.getOverloaded().getRetryAfterMillis() != SPACE_SOON_MILLIS;
  }

  private static Error noRoom(String what) {
    Error.Builder error = overloaded(what, NO_ROOM_MILLIS).toBuilder();
    error.getOverloadedBuilder().setFinal(true);
    return error.build();
  }

  /** A member would not know the command. */
  public static Error needsUpgrade() {
    return overloaded(
        "this works once all members run this version; finish the upgrade", NO_ROOM_MILLIS);
  }

  /** The caller must read earlier answers first. */
  public static Error answersWait() {
    return overloaded("too many bytes of answers are in preparation, or not yet read");
  }

  public static Error clockSkew(long aheadMillis, long limitMillis) {
    return clockSkew(
        "the timestamp is %,d ms ahead of this node's clock, more than %,d ms; check the clocks"
            .formatted(aheadMillis, limitMillis),
        aheadMillis,
        limitMillis);
  }

  public static Error clockSkew(String message, long aheadMillis, long limitMillis) {
    return refused(ErrorCode.CLOCK_SKEW, message)
        .setClockSkew(
            ClockSkewDetail.newBuilder().setAheadMillis(aheadMillis).setLimitMillis(limitMillis))
        .build();
  }

  public static Error notLeader(NotLeaderDetail leader) {
    String who =
        leader.getLeader() == 0
            ? "this node is not the leader, and knows no leader at the moment"
            : "this node is not the leader; the leader is n%d at %s"
                .formatted(leader.getLeader(), leader.getLeaderEndpoint());
    return refused(ErrorCode.NOT_LEADER, who).setNotLeader(leader).build();
  }

  /** No majority of the members answered. */
  public static Error noQuorum(String message, Error.Outcome outcome) {
    return error(ErrorCode.NO_QUORUM, message, outcome).build();
  }

  /** The deadline passed first. */
  public static Error deadline(String message, Error.Outcome outcome) {
    return error(ErrorCode.DEADLINE, message, outcome).build();
  }

  /** The leader refused a membership change. */
  public static Error changeRefused(ChangeRefusedDetail.Reason reason, String why) {
    return refused(ErrorCode.CHANGE_REFUSED, "the membership was not changed: " + why)
        .setChangeRefused(ChangeRefusedDetail.newBuilder().setReason(reason))
        .build();
  }

  /** The outcome of a membership change is unknown. */
  public static Error changeUnknown(String why) {
    return error(
            ErrorCode.NODE_FAILED,
            "the membership may or may not be changed: " + why,
            Error.Outcome.UNKNOWN)
        .build();
  }

  public static Error repairing() {
    return refused(
            ErrorCode.NODE_FAILED,
            "this node may lack data: its disk lost some, or its folder is new; use another node")
        .build();
  }

  public static Error stopping() {
    return refused(ErrorCode.NODE_FAILED, "this node is stopping; use another node").build();
  }

  private static Error fenced(Outcome.Fenced fenced) {
    FenceState state = fenced.state();
    String message =
        switch (fenced.reason()) {
          case STALE ->
              "token %d of fence '%s' is stale: the current token is %d%s"
                  .formatted(
                      fenced.presentedToken(), state.fence(), state.currentToken(), heldBy(state));
          case NEVER_MINTED ->
              "token %d of fence '%s' was never minted: the current token is %d%s"
                  .formatted(
                      fenced.presentedToken(), state.fence(), state.currentToken(), heldBy(state));
          case RELEASED ->
              "token %d of fence '%s' was released"
                  .formatted(fenced.presentedToken(), state.fence());
          case HELD ->
              state.currentToken() == 0
                  ? "lock '%s' is held by %s".formatted(state.fence(), state.holder())
                  : "fence '%s' is held: the current token is %d%s"
                      .formatted(state.fence(), state.currentToken(), heldBy(state));
          case NO_SUCH_FENCE -> "there is no fence '%s'".formatted(state.fence());
          case PARENT_ENDED ->
              "token %d of fence '%s' ended with its parent%s"
                  .formatted(fenced.presentedToken(), state.fence(), parentOf(state));
        };
    String advice =
        fenced.reason() == Outcome.Fenced.Reason.HELD
            ? "begin no work until you get it while it is free"
            : STOP;
    return refused(ErrorCode.FENCED, message + "; " + advice)
        .setFenced(
            FencedDetail.newBuilder()
                .setReason(reason(fenced.reason()))
                .setPresentedToken(fenced.presentedToken())
                .setState(WireValues.fence(state)))
        .build();
  }

  static FencedDetail.Reason reason(Outcome.Fenced.Reason reason) {
    return switch (reason) {
      case STALE -> FencedDetail.Reason.STALE;
      case NEVER_MINTED -> FencedDetail.Reason.NEVER_MINTED;
      case RELEASED -> FencedDetail.Reason.RELEASED;
      case HELD -> FencedDetail.Reason.HELD;
      case NO_SUCH_FENCE -> FencedDetail.Reason.NO_SUCH_FENCE;
      case PARENT_ENDED -> FencedDetail.Reason.PARENT_ENDED;
    };
  }

  private static String parentOf(FenceState state) {
    Guard parent = state.parent();
    return parent == null
        ? ""
        : ", token %d of fence '%s'".formatted(parent.token(), parent.fence());
  }

  private static String heldBy(FenceState state) {
    return state.holder().isEmpty() ? "" : ", held by '" + state.holder() + "'";
  }

  private static Error.Builder refused(ErrorCode code, String message) {
    return error(code, message, Error.Outcome.REFUSED);
  }

  private static Error.Builder error(ErrorCode code, String message, Error.Outcome outcome) {
    return Error.newBuilder().setCode(code).setMessage(message).setOutcome(outcome);
  }

  private static String show(byte[] bytes) {
    ByteString text = ByteString.copyFrom(bytes);
    return text.isValidUtf8()
        ? "'" + text.toStringUtf8() + "'"
        : "0x" + HexFormat.of().formatHex(bytes);
  }
}
