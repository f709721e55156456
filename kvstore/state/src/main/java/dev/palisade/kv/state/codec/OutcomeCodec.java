package dev.palisade.kv.state.codec;

import dev.palisade.kv.state.command.Codes;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Dialect;
import dev.palisade.kv.state.command.FieldCodec;
import dev.palisade.kv.state.command.LockKeys;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Outcome.FenceState;
import dev.palisade.kv.state.command.Outcome.Fenced;
import dev.palisade.kv.state.command.PayloadReader;
import dev.palisade.kv.state.command.PayloadWriter;
import dev.palisade.kv.state.legacy.FlatTxnCodec;
import java.nio.ByteBuffer;

/**
 * Converts an {@link Outcome} to the bytes that a session keeps, and back;
 * docs/internals/formats-state.md describes them. Stateless, thread-safe.
 */
public final class OutcomeCodec {
  // On disk: never renumber.
  private static final int VERSION = 1;
  private static final int PUT_DONE = 1;
  private static final int DELETE_DONE = 2;
  private static final int FLAT_TXN_DONE = 3;
  private static final int COMPACTED = 4;
  private static final int GRANTED = 5;
  private static final int RELEASED = 6;
  private static final int EXTERNAL_DECLARED = 7;
  private static final int PROTECTED = 8;
  private static final int UNPROTECTED = 9;
  private static final int SESSION_OPENED = 10;
  private static final int SESSION_CLOSED = 11;
  private static final int SESSIONS_EXPIRED = 12;
  private static final int FENCED = 13;
  private static final int UNGUARDED = 14;
  private static final int INVALID = 15;
  private static final int TOO_OLD = 16;
  private static final int SESSION_GONE = 17;
  private static final int ANSWER_NOT_SHORT = 18;
  private static final int LEASE_ENDED = 19;
  private static final int LEASE_GRANTED = 20;
  private static final int LEASES_RENEWED = 21;
  private static final int LEASES_CHECKPOINTED = 22;
  private static final int LEASES_EXPIRED = 23;
  private static final int LEASE_REVOKED = 24;
  private static final int ACQUIRED = 25;
  private static final int LEFT = 26;
  private static final int PROCLAIMED = 27;
  private static final int REFUSALS_NOTED = 28;
  private static final int ACCESS_CHANGED = 40;
  private static final int DENIED = 41;
  private static final int QUOTA_SET = 50;
  private static final int QUOTA_REMOVED = 51;
  private static final int OVER_QUOTA = 52;
  private static final int FENCE_DELETED = 60;
  private static final int ANSWERS_DROPPED = 61;
  private static final int HOLDINGS_ENDED = 62;
  private static final int NO_ROOM = 63;
  private static final int WHOLE_TXN_DONE = 70;
  private static final int IMPOSSIBLE = 71;
  private static final int NOT_HOLDER = 72;
  private static final int PAGED_TXN_DONE = 80;
  private static final int SPARE_ACQUIRED = 81;
  private static final int LOCKED_NATIVELY = 95;
  private static final int LEASES_REVOKED = 96;
  private static final int TXN_DONE_AND_LEASE_ENDED = 97;

  private OutcomeCodec() {}

  /** The outcome's bytes. */
  public static byte[] encode(Outcome outcome) {
    PayloadWriter writer = new PayloadWriter(32);
    writer.number8(VERSION);
    write(writer, outcome);
    return writer.toBytes();
  }

  /**
   * The outcome in these bytes.
   *
   * @throws MalformedPayloadException if the bytes are not exactly one outcome of a known version
   */
  public static Outcome decode(byte[] bytes) {
    PayloadReader reader = new PayloadReader(ByteBuffer.wrap(bytes));
    int version = reader.number8();
    if (version != VERSION) {
      throw reader.malformed(
          "outcome version " + version + " (this program knows " + VERSION + ")");
    }
    Outcome outcome = read(reader);
    reader.requireEnd();
    return outcome;
  }

  private static void write(PayloadWriter writer, Outcome outcome) {
    switch (outcome) {
      case Outcome.PutDone(var revision, var hlc, var previous) -> {
        writeStamp(writer, PUT_DONE, revision, hlc);
        FieldCodec.writeOptionalPair(writer, previous);
      }
      case Outcome.DeleteDone(var revision, var hlc, var deleted, var previous) -> {
        writeStamp(writer, DELETE_DONE, revision, hlc);
        writer.varint(deleted);
        FieldCodec.writePairs(writer, previous);
      }
      case Outcome.TxnDone done when done.dialect() == Dialect.FLAT -> {
        writer.number8(FLAT_TXN_DONE);
        FlatTxnCodec.write(writer, done);
      }
      case Outcome.TxnDone(var root, var hlc, var dialect, var leaseEnded) -> {
        if (leaseEnded) {
          writer.number8(TXN_DONE_AND_LEASE_ENDED);
          writer.bool(dialect == Dialect.WHOLE);
        } else {
          writer.number8(dialect == Dialect.WHOLE ? WHOLE_TXN_DONE : PAGED_TXN_DONE);
        }
        StepResultCodec.write(writer, root);
        writer.number64(hlc);
      }
      case Outcome.Compacted(var revision) -> writeNumber(writer, COMPACTED, revision);
      case Outcome.Granted(var token, var hlc, var previous) -> {
        writeStamp(writer, GRANTED, token, hlc);
        writer.bool(previous != null);
        if (previous != null) {
          writeFence(writer, previous);
        }
      }
      case Outcome.Released(var revision, var hlc) -> writeStamp(writer, RELEASED, revision, hlc);
      case Outcome.ExternalDeclared(var revision) ->
          writeNumber(writer, EXTERNAL_DECLARED, revision);
      case Outcome.Protected(var revision) -> writeNumber(writer, PROTECTED, revision);
      case Outcome.Unprotected(var revision) -> writeNumber(writer, UNPROTECTED, revision);
      case Outcome.SessionOpened(var session, var ttlMillis) -> {
        writeNumber(writer, SESSION_OPENED, session);
        writer.varint(ttlMillis);
      }
      case Outcome.SessionClosed() -> writer.number8(SESSION_CLOSED);
      case Outcome.SessionsExpired(var count) -> writeNumber(writer, SESSIONS_EXPIRED, count);
      case Outcome.RefusalsNoted(var count) -> writeNumber(writer, REFUSALS_NOTED, count);
      case Outcome.FenceDeleted deleted -> write(writer, deleted);
      case Outcome.AnswersDropped() -> writer.number8(ANSWERS_DROPPED);
      case Outcome.HoldingsEnded ended -> write(writer, ended);
      case Outcome.OfLease lease -> write(writer, lease);
      case Outcome.OfLock lock -> write(writer, lock);
      case Outcome.AccessChanged(var id) -> writeNumber(writer, ACCESS_CHANGED, id);
      case Outcome.QuotaSet set -> write(writer, set);
      case Outcome.QuotaRemoved() -> writer.number8(QUOTA_REMOVED);
      case Outcome.Refused refused -> writeRefusal(writer, refused);
    }
  }

  private static void writeRefusal(PayloadWriter writer, Outcome.Refused refused) {
    switch (refused) {
      case Fenced(var reason, var presentedToken, var state) -> {
        writer.number8(FENCED);
        writer.number8(Codes.of(reason));
        writer.varint(presentedToken);
        writeFence(writer, state);
      }
      case Outcome.Unguarded(var key, var prefix, var fence) -> {
        writer.number8(UNGUARDED);
        writer.bytes(key);
        writer.bytes(prefix);
        writer.text(fence);
      }
      case Outcome.NotHolder(var key, var prefix, var lock) -> {
        writer.number8(NOT_HOLDER);
        writer.bytes(key);
        writer.bytes(prefix);
        writer.bytes(lock.key());
      }
      case Outcome.Impossible(var reason, var message) -> {
        writer.number8(IMPOSSIBLE);
        writer.number8(Codes.of(reason));
        writer.text(message);
      }
      case Outcome.LockedNatively(var key, var lock) -> {
        writer.number8(LOCKED_NATIVELY);
        writer.bytes(key);
        writer.text(lock);
      }
      case Outcome.OverQuota over -> write(writer, over);
      case Outcome.Denied(var reason, var message) -> {
        writer.number8(DENIED);
        writer.bool(reason == Outcome.Denied.Reason.NOT_ALLOWED);
        writer.text(message);
      }
      case Outcome.Invalid(var message) -> {
        writer.number8(INVALID);
        writer.text(message);
      }
      case Outcome.NoRoom(var message) -> {
        writer.number8(NO_ROOM);
        writer.text(message);
      }
      case Outcome.RevisionCompacted(var compactedRevision) ->
          writeNumber(writer, TOO_OLD, compactedRevision);
      case Outcome.NoSuchSession(var session) -> writeNumber(writer, SESSION_GONE, session);
      case Outcome.AnswerNotShort() -> writer.number8(ANSWER_NOT_SHORT);
      case Outcome.LeaseEnded(var lease) -> writeNumber(writer, LEASE_ENDED, lease);
    }
  }

  private static Outcome read(PayloadReader reader) {
    int code = reader.number8();
    return switch (code) {
      case PUT_DONE ->
          new Outcome.PutDone(
              reader.varint(), reader.number64(), FieldCodec.readOptionalPair(reader));
      case DELETE_DONE ->
          new Outcome.DeleteDone(
              reader.varint(), reader.number64(), reader.varint(), FieldCodec.readPairs(reader));
      case FLAT_TXN_DONE -> FlatTxnCodec.readOutcome(reader);
      case WHOLE_TXN_DONE ->
          new Outcome.TxnDone(StepResultCodec.read(reader), reader.number64(), Dialect.WHOLE);
      case PAGED_TXN_DONE ->
          new Outcome.TxnDone(StepResultCodec.read(reader), reader.number64(), Dialect.PAGED);
      case TXN_DONE_AND_LEASE_ENDED -> {
        Dialect dialect = reader.bool() ? Dialect.WHOLE : Dialect.PAGED;
        yield new Outcome.TxnDone(StepResultCodec.read(reader), reader.number64(), dialect, true);
      }
      case COMPACTED -> new Outcome.Compacted(reader.varint());
      case GRANTED ->
          new Outcome.Granted(
              reader.varint(), reader.number64(), reader.bool() ? readFence(reader) : null);
      case RELEASED -> new Outcome.Released(reader.varint(), reader.number64());
      case EXTERNAL_DECLARED -> new Outcome.ExternalDeclared(reader.varint());
      case PROTECTED -> new Outcome.Protected(reader.varint());
      case UNPROTECTED -> new Outcome.Unprotected(reader.varint());
      case SESSION_OPENED -> new Outcome.SessionOpened(reader.varint(), reader.varint());
      case SESSION_CLOSED -> new Outcome.SessionClosed();
      case SESSIONS_EXPIRED -> new Outcome.SessionsExpired(reader.smallNumber());
      case REFUSALS_NOTED -> new Outcome.RefusalsNoted(reader.smallNumber());
      case FENCED -> new Fenced(Codes.reason(reader), reader.varint(), readFence(reader));
      case UNGUARDED -> new Outcome.Unguarded(reader.bytes(), reader.bytes(), reader.text());
      case NOT_HOLDER ->
          new Outcome.NotHolder(reader.bytes(), reader.bytes(), new LockKeys(reader.bytes()));
      case LOCKED_NATIVELY -> new Outcome.LockedNatively(reader.bytes(), reader.text());
      case IMPOSSIBLE -> new Outcome.Impossible(Codes.reasonOfImpossible(reader), reader.text());
      case INVALID -> new Outcome.Invalid(reader.text());
      case TOO_OLD -> new Outcome.RevisionCompacted(reader.varint());
      case SESSION_GONE -> new Outcome.NoSuchSession(reader.varint());
      case ANSWER_NOT_SHORT -> new Outcome.AnswerNotShort();
      case LEASE_ENDED -> new Outcome.LeaseEnded(reader.varint());
      case ACCESS_CHANGED -> new Outcome.AccessChanged(reader.varint());
      case FENCE_DELETED -> new Outcome.FenceDeleted(reader.bool(), reader.varint());
      case ANSWERS_DROPPED -> new Outcome.AnswersDropped();
      case HOLDINGS_ENDED ->
          new Outcome.HoldingsEnded(reader.smallNumber(), reader.smallNumber(), reader.varint());
      case NO_ROOM -> new Outcome.NoRoom(reader.text());
      case QUOTA_SET -> new Outcome.QuotaSet(reader.varint(), reader.bool());
      case QUOTA_REMOVED -> new Outcome.QuotaRemoved();
      case OVER_QUOTA -> readOverQuota(reader);
      case DENIED ->
          new Outcome.Denied(
              reader.bool()
                  ? Outcome.Denied.Reason.NOT_ALLOWED
                  : Outcome.Denied.Reason.UNKNOWN_CALLER,
              reader.text());
      default -> readOwnership(code, reader);
    };
  }

  private static void write(PayloadWriter writer, Outcome.OfLease outcome) {
    switch (outcome) {
      case Outcome.LeaseGranted(var lease, var ttlMillis) -> {
        writeNumber(writer, LEASE_GRANTED, lease);
        writer.varint(ttlMillis);
      }
      case Outcome.LeasesRenewed(var ended) -> {
        writeNumber(writer, LEASES_RENEWED, ended.size());
        ended.forEach(writer::varint);
      }
      case Outcome.LeasesCheckpointed(var count) -> writeNumber(writer, LEASES_CHECKPOINTED, count);
      case Outcome.LeasesExpired(var count) -> writeNumber(writer, LEASES_EXPIRED, count);
      case Outcome.LeasesRevoked(var count) -> writeNumber(writer, LEASES_REVOKED, count);
      case Outcome.LeaseRevoked(var existed, var deletedKeys, var revision) -> {
        writer.number8(LEASE_REVOKED);
        writer.bool(existed);
        writer.varint(deletedKeys);
        writer.varint(revision);
      }
    }
  }

  private static void write(PayloadWriter writer, Outcome.OfLock outcome) {
    switch (outcome) {
      case Outcome.Acquired place -> writePlace(writer, ACQUIRED, place);
      case Outcome.SpareAcquired(var place, var granted, var spareLease) -> {
        writePlace(writer, SPARE_ACQUIRED, place);
        writer.bool(granted != null);
        if (granted != null) {
          writer.varint(granted.lease());
          writer.varint(granted.ttlMillis());
        }
        writer.varint(spareLease);
      }
      case Outcome.Left(var existed, var token, var revision) -> {
        writer.number8(LEFT);
        writer.bool(existed);
        writer.varint(token);
        writer.varint(revision);
      }
      case Outcome.Proclaimed(var revision, var hlc) -> {
        writeNumber(writer, PROCLAIMED, revision);
        writer.number64(hlc);
      }
    }
  }

  private static void writePlace(PayloadWriter writer, int code, Outcome.Acquired place) {
    writeNumber(writer, code, place.ticket());
    writer.varint(place.token());
    writer.varint(place.position());
    writeFence(writer, place.state());
  }

  private static Outcome.Acquired readPlace(PayloadReader reader) {
    return new Outcome.Acquired(
        reader.varint(), reader.varint(), reader.varint(), readFence(reader));
  }

  private static Outcome readOwnership(int code, PayloadReader reader) {
    return switch (code) {
      case LEASE_GRANTED -> new Outcome.LeaseGranted(reader.varint(), reader.varint());
      case LEASES_RENEWED -> new Outcome.LeasesRenewed(reader.list(1, reader::varint));
      case LEASES_CHECKPOINTED -> new Outcome.LeasesCheckpointed(reader.smallNumber());
      case LEASES_EXPIRED -> new Outcome.LeasesExpired(reader.smallNumber());
      case LEASES_REVOKED -> new Outcome.LeasesRevoked(reader.smallNumber());
      case LEASE_REVOKED ->
          new Outcome.LeaseRevoked(reader.bool(), reader.varint(), reader.varint());
      case ACQUIRED -> readPlace(reader);
      case SPARE_ACQUIRED ->
          new Outcome.SpareAcquired(
              readPlace(reader),
              reader.bool() ? new Outcome.LeaseGranted(reader.varint(), reader.varint()) : null,
              reader.varint());
      case LEFT -> new Outcome.Left(reader.bool(), reader.varint(), reader.varint());
      case PROCLAIMED -> new Outcome.Proclaimed(reader.varint(), reader.number64());
      default -> throw reader.malformed("outcome code " + code);
    };
  }

  private static void write(PayloadWriter writer, Outcome.QuotaSet set) {
    writer.number8(QUOTA_SET);
    writer.varint(set.usedBytes());
    writer.bool(set.counted());
  }

  private static void write(PayloadWriter writer, Outcome.OverQuota over) {
    writer.number8(OVER_QUOTA);
    writer.bytes(over.prefix());
    writer.varint(over.usedBytes());
    writer.varint(over.limitBytes());
    writer.varint(over.addedBytes());
  }

  private static Outcome.OverQuota readOverQuota(PayloadReader reader) {
    return new Outcome.OverQuota(reader.bytes(), reader.varint(), reader.varint(), reader.varint());
  }

  private static void write(PayloadWriter writer, Outcome.FenceDeleted deleted) {
    writer.number8(FENCE_DELETED);
    writer.bool(deleted.existed());
    writer.varint(deleted.revision());
  }

  private static void write(PayloadWriter writer, Outcome.HoldingsEnded ended) {
    writer.number8(HOLDINGS_ENDED);
    writer.varint(ended.sessions());
    writer.varint(ended.leases());
    writer.varint(ended.leasesLeft());
  }

  private static void writeNumber(PayloadWriter writer, int code, long number) {
    writer.number8(code);
    writer.varint(number);
  }

  private static void writeStamp(PayloadWriter writer, int code, long revision, long hlc) {
    writeNumber(writer, code, revision);
    writer.number64(hlc);
  }

  /** A fence's state with its name; also the evidence in a refusal. */
  private static void writeFence(PayloadWriter writer, FenceState state) {
    writer.text(state.fence());
    writer.number8(Codes.of(state.kind()));
    writer.varint(state.currentToken());
    writer.text(state.holder());
    writer.number64(state.sinceHlc());
    writer.bool(state.released());
    Command.Guard parent = state.parent();
    writer.bool(parent != null);
    if (parent != null) {
      writer.text(parent.fence());
      writer.varint(parent.token());
    }
  }

  private static FenceState readFence(PayloadReader reader) {
    return new FenceState(
        reader.text(),
        Codes.fenceKind(reader),
        reader.varint(),
        reader.text(),
        reader.number64(),
        reader.bool(),
        reader.bool() ? new Command.Guard(reader.text(), reader.varint()) : null);
  }
}
