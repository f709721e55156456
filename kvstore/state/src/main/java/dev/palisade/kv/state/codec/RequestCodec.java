package dev.palisade.kv.state.codec;

import dev.palisade.kv.access.Caller;
import dev.palisade.kv.state.command.AccessCodec;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Command.Guard;
import dev.palisade.kv.state.command.Dialect;
import dev.palisade.kv.state.command.FieldCodec;
import dev.palisade.kv.state.command.LockKeys;
import dev.palisade.kv.state.command.LockShare;
import dev.palisade.kv.state.command.PayloadReader;
import dev.palisade.kv.state.command.PayloadWriter;
import dev.palisade.kv.state.command.Protector;
import dev.palisade.kv.state.command.Request;
import dev.palisade.kv.state.command.RequestLimits;
import dev.palisade.kv.state.command.Step;
import dev.palisade.kv.state.legacy.FlatTxnCodec;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Converts a {@link Request} to the payload of a log entry, and back;
 * docs/internals/formats-state.md describes it byte by byte. Stateless, thread-safe.
 */
public final class RequestCodec {
  // On disk and on the wire: never renumber.
  private static final int VERSION = 1;
  private static final int OF_SESSION = 1;
  private static final int SHORT_ANSWER = 2;
  private static final int OF_PRINCIPAL = 4;
  private static final int OF_NODE = 8;
  private static final int HAS_ROOM = 16;
  private static final int ALL_FLAGS =
      OF_SESSION | SHORT_ANSWER | OF_PRINCIPAL | OF_NODE | HAS_ROOM;
  private static final int PUT = 1;
  private static final int DELETE = 2;
  private static final int FLAT_TXN = 3;
  private static final int COMPACT = 4;
  private static final int GRANT = 5;
  private static final int RELEASE = 6;
  private static final int DECLARE_EXTERNAL = 7;
  private static final int PROTECT = 8;
  private static final int UNPROTECT = 9;
  private static final int OPEN_SESSION = 10;
  private static final int CLOSE_SESSION = 11;
  private static final int EXPIRE_SESSIONS = 12;
  private static final int PUT_WITH_LEASE = 13;
  private static final int GRANT_LEASE = 14;
  private static final int RENEW_LEASES = 15;
  private static final int CHECKPOINT_LEASES = 16;
  private static final int EXPIRE_LEASES = 17;
  private static final int REVOKE_LEASE = 18;
  private static final int ACQUIRE = 19;
  private static final int LEAVE = 20;
  private static final int PROCLAIM = 21;
  private static final int GRANT_CHILD = 22;
  private static final int NOTE_REFUSALS = 23;
  private static final int PUT_ROLE = 40;
  private static final int DROP_ROLE = 41;
  private static final int PUT_PRINCIPAL = 42;
  private static final int DROP_PRINCIPAL = 43;
  private static final int ADD_CREDENTIAL = 44;
  private static final int DROP_CREDENTIAL = 45;
  private static final int ENFORCE_ROLES = 46;
  private static final int SET_QUOTA = 50;
  private static final int REMOVE_QUOTA = 51;
  private static final int DELETE_FENCE = 60;
  private static final int DROP_ANSWERS = 61;
  private static final int END_IDLE_SESSIONS = 62;
  private static final int END_HOLDINGS = 63;
  private static final int WHOLE_TXN = 70;
  private static final int GRANT_LEASE_AS = 71;
  private static final int CHANGE_ACCESS_IF = 72;
  private static final int PROTECT_BY_LOCK = 73;
  private static final int PAGED_TXN = 80;
  private static final int FENCED_REVOKE = 81;
  private static final int PROTECT_BY_REVISION = 82;
  private static final int SPARE_ACQUIRE = 83;
  private static final int FORCED_GRANT = 90;
  private static final int REPLACE_PROTECTION = 91;
  private static final int REVOKE_LEASES = 92;
  private static final int TXN_THAT_ENDS_LEASE = 93;

  private RequestCodec() {}

  /** The payload, position at its beginning. */
  public static ByteBuffer encode(Request request) {
    PayloadWriter writer = new PayloadWriter(expectedBytes(request.command()));
    writer.number8(VERSION);
    Request.Once once = request.once();
    int answer = request.answer() == Request.Answer.SHORT ? SHORT_ANSWER : 0;
    int caller =
        switch (request.caller()) {
          case Caller.Node() -> OF_NODE;
          case Caller.Anonymous() -> 0;
          case Caller.Known _ -> OF_PRINCIPAL;
        };
    int room = request.room().equals(Request.Room.NONE) ? 0 : HAS_ROOM;
    writer.number8((once != null ? OF_SESSION : 0) | answer | caller | room);
    if (once != null) {
      writer.varint(once.session());
      writer.varint(once.sequence());
      writer.varint(once.acknowledgedBelow());
    }
    if (request.caller() instanceof Caller.Known(var principal, var credential)) {
      writer.text(principal);
      writer.varint(credential);
    }
    if (room != 0) {
      writer.varint(request.room().diskBytes());
      writer.varint(request.room().inlineBytes());
    }
    write(writer, request.command());
    return ByteBuffer.wrap(writer.toBytes());
  }

  /**
   * The request in the payload, whose position does not change.
   *
   * @throws MalformedPayloadException if the bytes are not exactly one request of a known version
   */
  public static Request decode(ByteBuffer payload) {
    return decode(payload, RequestLimits.CEILING);
  }

  /** The same; a transaction with more parts than these limits allow is malformed. */
  public static Request decode(ByteBuffer payload, RequestLimits sizes) {
    PayloadReader reader = new PayloadReader(payload);
    int version = reader.number8();
    if (version != VERSION) {
      throw reader.malformed(
          "request version " + version + " (this program knows " + VERSION + ")");
    }
    int flags = reader.number8();
    boolean hasTwoCallers = (flags & OF_PRINCIPAL) != 0 && (flags & OF_NODE) != 0;
    if ((flags & ~ALL_FLAGS) != 0 || hasTwoCallers) {
      throw reader.malformed("request flags " + flags);
    }
    Request.Once once =
        (flags & OF_SESSION) != 0
            ? new Request.Once(reader.varint(), reader.varint(), reader.varint())
            : null;
    Request.Answer answer =
        (flags & SHORT_ANSWER) != 0 ? Request.Answer.SHORT : Request.Answer.WHOLE;
    Caller stranger = (flags & OF_NODE) != 0 ? Caller.NODE : Caller.STRANGER;
    Caller caller = (flags & OF_PRINCIPAL) != 0 ? readPrincipal(reader) : stranger;
    Request.Room room =
        (flags & HAS_ROOM) != 0
            ? new Request.Room(reader.varint(), (int) reader.varint())
            : Request.Room.NONE;
    Request request = new Request(once, readCommand(reader, sizes.parts()), answer, caller, room);
    reader.requireEnd();
    return request;
  }

  private static int expectedBytes(Command command) {
    if (command instanceof Command.Txn txn) {
      return StepCodec.expectedBytes(txn.root());
    }
    return command instanceof Command.Put put ? put.key().length + put.value().length + 64 : 256;
  }

  private static void write(PayloadWriter writer, Command command) {
    switch (command) {
      case Command.Put(var key, var value, var guards, var returnPrevious, var lease) -> {
        writer.number8(lease == 0 ? PUT : PUT_WITH_LEASE);
        writer.bytes(key);
        writer.bytes(value);
        FieldCodec.writeGuards(writer, guards);
        writer.bool(returnPrevious);
        if (lease != 0) {
          writer.varint(lease);
        }
      }
      case Command.Delete(var range, var guards, var returnPrevious) -> {
        writer.number8(DELETE);
        FieldCodec.writeRange(writer, range);
        FieldCodec.writeGuards(writer, guards);
        writer.bool(returnPrevious);
      }

      case Command.Txn txn -> write(writer, txn);
      case Command.Compact(var revision) -> writeNumber(writer, COMPACT, revision);
      case Command.Grant grant -> write(writer, grant);
      case Command.NoteRefusals(var tokens) -> {
        writer.number8(NOTE_REFUSALS);
        FieldCodec.writeGuards(writer, tokens);
      }
      case Command.Release(var guard) -> {
        writer.number8(RELEASE);
        FieldCodec.writeGuard(writer, guard);
      }
      case Command.DeclareExternal(var fence, var mark) -> {
        writer.number8(DECLARE_EXTERNAL);
        writer.text(fence);
        writer.varint(mark);
      }
      case Command.Protect protect -> write(writer, protect);
      case Command.ProtectByLock protect -> write(writer, protect);
      case Command.ReplaceProtection replace -> write(writer, replace);
      case Command.Unprotect(var prefix, var guards) -> {
        writer.number8(UNPROTECT);
        writer.bytes(prefix);
        FieldCodec.writeGuards(writer, guards);
      }
      case Command.OpenSession(var ttlMillis) -> writeNumber(writer, OPEN_SESSION, ttlMillis);
      case Command.CloseSession(var session) -> writeNumber(writer, CLOSE_SESSION, session);
      case Command.ExpireSessions(var sessions) -> {
        writer.number8(EXPIRE_SESSIONS);
        writer.varint(sessions.size());
        sessions.forEach(writer::varint);
      }
      case Command.Freeing freeing -> write(writer, freeing);
      case Command.LeaseCommand lease -> write(writer, lease);
      case Command.LockCommand lock -> write(writer, lock);
      case Command.AccessCommand access -> write(writer, access);
      case Command.ChangeAccessIf change -> write(writer, change);
      case Command.QuotaCommand quota -> write(writer, quota);
    }
  }

  private static void write(PayloadWriter writer, Command.Txn txn) {
    if (txn.dialect() == Dialect.FLAT) {
      writer.number8(FLAT_TXN);
      FlatTxnCodec.write(writer, txn.root());
    } else if (txn.endLease() != 0) {
      writeNumber(writer, TXN_THAT_ENDS_LEASE, txn.endLease());
      writer.bool(txn.dialect() == Dialect.WHOLE);
      StepCodec.write(writer, txn.root());
    } else {
      writer.number8(txn.dialect() == Dialect.WHOLE ? WHOLE_TXN : PAGED_TXN);
      StepCodec.write(writer, txn.root());
    }
    FieldCodec.writeGuards(writer, txn.guards());
  }

  private static Command readTxn(PayloadReader reader, Dialect dialect, int mostParts) {
    Step.Choice root =
        dialect == Dialect.FLAT ? FlatTxnCodec.read(reader) : StepCodec.read(reader, mostParts);
    return new Command.Txn(root, FieldCodec.readGuards(reader), dialect);
  }

  private static Command readTxnThatEndsLease(PayloadReader reader, int mostParts) {
    long lease = FieldCodec.readLease(reader);
    Dialect dialect = reader.bool() ? Dialect.WHOLE : Dialect.PAGED;
    return new Command.Txn(
        StepCodec.read(reader, mostParts), FieldCodec.readGuards(reader), dialect, lease);
  }

  private static void write(PayloadWriter writer, Command.Grant grant) {
    Command.Guard parent = grant.parent();
    writer.number8(grant.force() ? FORCED_GRANT : parent == null ? GRANT : GRANT_CHILD);
    writer.text(grant.fence());
    writer.text(grant.holder());
    writer.bool(grant.onlyIfFree());
    if (grant.force()) {
      writer.bool(parent != null);
    }
    if (parent != null) {
      FieldCodec.writeGuard(writer, parent);
    }
  }

  private static Command readForcedGrant(PayloadReader reader) {
    return new Command.Grant(
        reader.text(),
        reader.text(),
        reader.bool(),
        reader.bool() ? FieldCodec.readGuard(reader) : null,
        true);
  }

  private static void write(PayloadWriter writer, Command.ReplaceProtection replace) {
    writer.number8(REPLACE_PROTECTION);
    writer.bytes(replace.prefix());
    writer.bool(replace.by() instanceof LockKeys);
    switch (replace.by()) {
      case Protector.Fence(var fence) -> writer.text(fence);
      case LockKeys lock -> writer.bytes(lock.key());
    }
    FieldCodec.writeGuards(writer, replace.guards());
  }

  private static Command readReplaceProtection(PayloadReader reader) {
    return new Command.ReplaceProtection(
        reader.bytes(),
        reader.bool() ? new LockKeys(reader.bytes(), true) : new Protector.Fence(reader.text()),
        FieldCodec.readGuards(reader));
  }

  private static void write(PayloadWriter writer, Command.Protect protect) {
    writer.number8(PROTECT);
    writer.bytes(protect.prefix());
    writer.text(protect.fence());
  }

  private static void write(PayloadWriter writer, Command.ProtectByLock protect) {
    writer.number8(protect.lock().requiresRevision() ? PROTECT_BY_REVISION : PROTECT_BY_LOCK);
    writer.bytes(protect.prefix());
    writer.bytes(protect.lock().key());
  }

  private static void write(PayloadWriter writer, Command.ChangeAccessIf change) {
    writer.number8(CHANGE_ACCESS_IF);
    writer.number64(change.version());
    write(writer, change.change());
    writer.text(change.administrator());
  }

  private static Command readChangeAccessIf(PayloadReader reader) {
    long version = reader.number64();
    int code = reader.number8();
    if (!(readAccessCommand(code, reader) instanceof Command.AccessCommand change)) {
      throw reader.malformed("command code " + code + " in a change of roles");
    }
    return new Command.ChangeAccessIf(version, change, reader.text());
  }

  private static Command readCommand(PayloadReader reader, int mostParts) {
    int code = reader.number8();
    return switch (code) {
      case PUT ->
          new Command.Put(
              reader.bytes(), reader.bytes(), FieldCodec.readGuards(reader), reader.bool());
      case PUT_WITH_LEASE ->
          new Command.Put(
              reader.bytes(),
              reader.bytes(),
              FieldCodec.readGuards(reader),
              reader.bool(),
              FieldCodec.readLease(reader));
      case DELETE ->
          new Command.Delete(
              FieldCodec.readRange(reader), FieldCodec.readGuards(reader), reader.bool());
      case FLAT_TXN -> readTxn(reader, Dialect.FLAT, mostParts);
      case WHOLE_TXN -> readTxn(reader, Dialect.WHOLE, mostParts);
      case PAGED_TXN -> readTxn(reader, Dialect.PAGED, mostParts);
      case TXN_THAT_ENDS_LEASE -> readTxnThatEndsLease(reader, mostParts);
      case COMPACT -> new Command.Compact(reader.varint());
      case GRANT -> new Command.Grant(reader.text(), reader.text(), reader.bool());
      case GRANT_CHILD ->
          new Command.Grant(
              reader.text(), reader.text(), reader.bool(), FieldCodec.readGuard(reader));
      case FORCED_GRANT -> readForcedGrant(reader);
      case NOTE_REFUSALS -> new Command.NoteRefusals(FieldCodec.readGuards(reader));
      case RELEASE -> new Command.Release(FieldCodec.readGuard(reader));
      case DECLARE_EXTERNAL -> new Command.DeclareExternal(reader.text(), reader.varint());
      case PROTECT -> new Command.Protect(reader.bytes(), reader.text());
      case PROTECT_BY_LOCK ->
          new Command.ProtectByLock(reader.bytes(), new LockKeys(reader.bytes()));
      case PROTECT_BY_REVISION ->
          new Command.ProtectByLock(reader.bytes(), new LockKeys(reader.bytes(), true));
      case REPLACE_PROTECTION -> readReplaceProtection(reader);
      case UNPROTECT -> new Command.Unprotect(reader.bytes(), FieldCodec.readGuards(reader));
      case OPEN_SESSION -> new Command.OpenSession(reader.varint());
      case CLOSE_SESSION -> new Command.CloseSession(reader.varint());
      case EXPIRE_SESSIONS -> new Command.ExpireSessions(reader.list(1, reader::varint));
      case DELETE_FENCE -> new Command.DeleteFence(reader.text(), reader.bool());
      case DROP_ANSWERS ->
          new Command.DropAnswers(
              reader.list(2, () -> new Command.Acknowledged(reader.varint(), reader.varint())));
      case END_IDLE_SESSIONS ->
          new Command.EndIdleSessions(reader.list(1, reader::varint), reader.varint());
      case END_HOLDINGS -> new Command.EndHoldings(reader.text());
      case SET_QUOTA -> new Command.SetQuota(reader.bytes(), reader.varint());
      case REMOVE_QUOTA -> new Command.RemoveQuota(reader.bytes());
      case CHANGE_ACCESS_IF -> readChangeAccessIf(reader);
      default -> readAccessCommand(code, reader);
    };
  }

  private static void write(PayloadWriter writer, Command.LeaseCommand command) {
    switch (command) {
      case Command.GrantLease(var ttlMillis) -> writeNumber(writer, GRANT_LEASE, ttlMillis);
      case Command.GrantLeaseAs(var lease, var ttlMillis) -> {
        writeNumber(writer, GRANT_LEASE_AS, lease);
        writer.varint(ttlMillis);
      }
      case Command.SpareAcquire(var acquire, var ttlMillis) -> {
        writer.number8(SPARE_ACQUIRE);
        writeFields(writer, acquire);
        writer.varint(ttlMillis);
      }
      case Command.RenewLeases(var leases) -> {
        writeNumber(writer, RENEW_LEASES, leases.size());
        leases.forEach(writer::varint);
      }
      case Command.CheckpointLeases(var term, var leases) -> {
        writeNumber(writer, CHECKPOINT_LEASES, term);
        writer.varint(leases.size());
        for (Command.Remaining each : leases) {
          writer.varint(each.lease());
          writer.varint(each.renewals());
          writer.varint(each.remainingMillis());
        }
      }
      case Command.ExpireLeases(var term, var leases) -> {
        writeNumber(writer, EXPIRE_LEASES, term);
        writer.varint(leases.size());
        for (Command.Expiring each : leases) {
          writer.varint(each.lease());
          writer.varint(each.renewals());
        }
      }
      case Command.RevokeLeases(var leases) -> {
        writeNumber(writer, REVOKE_LEASES, leases.size());
        leases.forEach(writer::varint);
      }
      case Command.RevokeLease(var lease, var guards) -> {
        writeNumber(writer, guards.isEmpty() ? REVOKE_LEASE : FENCED_REVOKE, lease);
        if (!guards.isEmpty()) {
          FieldCodec.writeGuards(writer, guards);
        }
      }
    }
  }

  private static void write(PayloadWriter writer, Command.LockCommand command) {
    switch (command) {
      case Command.Acquire acquire -> {
        writer.number8(ACQUIRE);
        writeFields(writer, acquire);
      }
      case Command.Leave(var lock, var ticket) -> {
        writer.number8(LEAVE);
        writer.text(lock);
        writer.varint(ticket);
      }
      case Command.Proclaim(var guard, var value) -> {
        writer.number8(PROCLAIM);
        writer.text(guard.fence());
        writer.varint(guard.token());
        writer.bytes(value);
      }
    }
  }

  private static void writeFields(PayloadWriter writer, Command.Acquire acquire) {
    writer.text(acquire.lock());
    writer.varint(acquire.lease());
    writer.text(acquire.holder());
    acquire.share().write(writer);
    writer.bool(acquire.onlyIfFree());
  }

  private static Command.Acquire readAcquire(PayloadReader reader) {
    return new Command.Acquire(
        reader.text(), reader.varint(), reader.text(), LockShare.read(reader), reader.bool());
  }

  private static Command readOwnershipCommand(int code, PayloadReader reader) {
    return switch (code) {
      case GRANT_LEASE -> new Command.GrantLease(reader.varint());
      case GRANT_LEASE_AS -> new Command.GrantLeaseAs(reader.varint(), reader.varint());
      case RENEW_LEASES -> new Command.RenewLeases(reader.list(1, reader::varint));
      case CHECKPOINT_LEASES ->
          new Command.CheckpointLeases(
              reader.varint(),
              reader.list(
                  3,
                  () -> new Command.Remaining(reader.varint(), reader.varint(), reader.varint())));
      case EXPIRE_LEASES ->
          new Command.ExpireLeases(
              reader.varint(),
              reader.list(2, () -> new Command.Expiring(reader.varint(), reader.varint())));
      case REVOKE_LEASE -> new Command.RevokeLease(reader.varint(), List.of());
      case REVOKE_LEASES -> new Command.RevokeLeases(reader.list(1, reader::varint));
      case FENCED_REVOKE -> new Command.RevokeLease(reader.varint(), FieldCodec.readGuards(reader));
      case ACQUIRE -> readAcquire(reader);
      case SPARE_ACQUIRE -> new Command.SpareAcquire(readAcquire(reader), reader.varint());
      case LEAVE -> new Command.Leave(reader.text(), reader.varint());
      case PROCLAIM ->
          new Command.Proclaim(new Guard(reader.text(), reader.varint()), reader.bytes());
      default -> throw reader.malformed("command code " + code);
    };
  }

  private static void write(PayloadWriter writer, Command.AccessCommand command) {
    switch (command) {
      case Command.PutRole(var role) -> {
        writer.number8(PUT_ROLE);
        writer.text(role.name());
        AccessCodec.writeRules(writer, role);
      }
      case Command.DropRole(var role) -> writeText(writer, DROP_ROLE, role);
      case Command.PutPrincipal(var principal, var roles) -> {
        writeText(writer, PUT_PRINCIPAL, principal);
        AccessCodec.writeNames(writer, roles);
      }
      case Command.DropPrincipal(var principal) -> writeText(writer, DROP_PRINCIPAL, principal);
      case Command.AddCredential(var principal, var credential) -> {
        writeText(writer, ADD_CREDENTIAL, principal);
        AccessCodec.write(writer, credential);
      }
      case Command.DropCredential(var principal, var credential) -> {
        writeText(writer, DROP_CREDENTIAL, principal);
        writer.varint(credential);
      }
      case Command.EnforceRoles(var enforced) -> {
        writer.number8(ENFORCE_ROLES);
        writer.bool(enforced);
      }
    }
  }

  private static Command readAccessCommand(int code, PayloadReader reader) {
    return switch (code) {
      case PUT_ROLE -> new Command.PutRole(AccessCodec.readRole(reader.text(), reader));
      case DROP_ROLE -> new Command.DropRole(reader.text());
      case PUT_PRINCIPAL -> new Command.PutPrincipal(reader.text(), AccessCodec.readNames(reader));
      case DROP_PRINCIPAL -> new Command.DropPrincipal(reader.text());
      case ADD_CREDENTIAL ->
          new Command.AddCredential(reader.text(), AccessCodec.readCredential(reader));
      case DROP_CREDENTIAL -> new Command.DropCredential(reader.text(), reader.varint());
      case ENFORCE_ROLES -> new Command.EnforceRoles(reader.bool());
      default -> readOwnershipCommand(code, reader);
    };
  }

  /** Reads a principal as the caller. For other callers, the flags of the request are enough. */
  private static Caller readPrincipal(PayloadReader reader) {
    return new Caller.Known(reader.text(), reader.varint());
  }

  private static void writeText(PayloadWriter writer, int code, String text) {
    writer.number8(code);
    writer.text(text);
  }

  private static void write(PayloadWriter writer, Command.QuotaCommand command) {
    switch (command) {
      case Command.SetQuota(var prefix, var limitBytes) -> {
        writer.number8(SET_QUOTA);
        writer.bytes(prefix);
        writer.varint(limitBytes);
      }
      case Command.RemoveQuota(var prefix) -> {
        writer.number8(REMOVE_QUOTA);
        writer.bytes(prefix);
      }
    }
  }

  private static void write(PayloadWriter writer, Command.Freeing command) {
    switch (command) {
      case Command.DeleteFence(var fence, var evenIfLive) -> {
        writer.number8(DELETE_FENCE);
        writer.text(fence);
        writer.bool(evenIfLive);
      }
      case Command.DropAnswers(var sessions) -> {
        writer.number8(DROP_ANSWERS);
        writer.varint(sessions.size());
        for (Command.Acknowledged each : sessions) {
          writer.varint(each.session());
          writer.varint(each.belowSequence());
        }
      }
      case Command.EndIdleSessions(var sessions, var unusedSinceIndex) -> {
        writer.number8(END_IDLE_SESSIONS);
        writer.varint(sessions.size());
        sessions.forEach(writer::varint);
        writer.varint(unusedSinceIndex);
      }
      case Command.EndHoldings(var principal) -> {
        writer.number8(END_HOLDINGS);
        writer.text(principal);
      }
    }
  }

  private static void writeNumber(PayloadWriter writer, int code, long number) {
    writer.number8(code);
    writer.varint(number);
  }
}
