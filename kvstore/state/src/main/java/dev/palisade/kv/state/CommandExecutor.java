package dev.palisade.kv.state;

import dev.palisade.kv.access.Caller;
import dev.palisade.kv.access.Policy;
import dev.palisade.kv.state.auth.Access;
import dev.palisade.kv.state.auth.Authorizer;
import dev.palisade.kv.state.auth.Need;
import dev.palisade.kv.state.auth.Needs;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Command.Guard;
import dev.palisade.kv.state.command.Command.TxnOp;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Outcome.Fenced;
import dev.palisade.kv.state.command.Outcome.Refused;
import dev.palisade.kv.state.command.Outcome.TxnResult;
import dev.palisade.kv.state.command.Request;
import dev.palisade.kv.state.command.StepResult;
import dev.palisade.kv.state.fence.Fences;
import dev.palisade.kv.state.fence.Protections;
import dev.palisade.kv.state.keys.AnswerBudget;
import dev.palisade.kv.state.keys.KeyReader;
import dev.palisade.kv.state.keys.Keyspace;
import dev.palisade.kv.state.keys.QuotaCommands;
import dev.palisade.kv.state.keys.RevisionHistory;
import dev.palisade.kv.state.keys.RevisionLog;
import dev.palisade.kv.state.keys.Revisions;
import dev.palisade.kv.state.keys.Transaction;
import dev.palisade.kv.state.keys.TxnPath;
import dev.palisade.kv.state.keys.WholeTransaction;
import dev.palisade.kv.state.keys.WholeWrites;
import dev.palisade.kv.state.lease.LeasedKeys;
import dev.palisade.kv.state.lock.FenceRoom;
import dev.palisade.kv.state.lock.LockCommands;
import dev.palisade.kv.state.lock.Ownership;
import dev.palisade.kv.state.session.Sessions;
import dev.palisade.kv.state.store.AppliedPosition;
import dev.palisade.kv.state.store.Batch;
import dev.palisade.raft.EntryId;
import dev.palisade.raft.Invariant;
import java.util.List;
import java.util.Locale;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Executes commands. It checks a command completely before changing anything, or undoes the
 * changes: a refusal leaves no trace except the answer that the session keeps and, if a token was
 * refused, the entry in the history of its fence. Not thread-safe.
 *
 * <p>E1: the revision rises by one with a command that changes a key, a fence or a protection, and
 * with no other; and by one more for each lock that the command passes on. If a guard raises the
 * mark of an external fence, that has no revision of its own.
 */
final class CommandExecutor {
  private final AppliedPosition position;
  private final Keyspace keyspace;
  private final RevisionHistory past;
  private final Fences fences;
  private final Protections protections;
  private final Access access;
  private final Sessions sessions;
  private final Ownership ownership;
  private final LeasedKeys leased;
  private final Revisions revisions;
  private final LeaseCommands leaseCommands;
  private final LockCommands lockCommands;
  private final FenceCommands fenceCommands;
  private final QuotaCommands quotaCommands;
  private final FenceRoom fenceRoom;
  private final BooleanSupplier drains;

  // State of the current command.
  private Batch batch = new Batch();
  private EntryId entry = EntryId.ZERO;
  private Caller caller = Caller.STRANGER;
  private long hlc;
  private AnswerBudget budget = new AnswerBudget();

  CommandExecutor(
      AppliedPosition position,
      Versions history,
      Guarding guarding,
      Sessions sessions,
      Ownership ownership,
      BooleanSupplier drains) {
    this.drains = drains;
    this.position = position;
    this.keyspace = history.keyspace();
    this.past = history.past();
    this.fences = guarding.fences();
    this.protections = guarding.protections();
    this.access = guarding.access();
    this.sessions = sessions;
    this.ownership = ownership;
    leased = ownership.leased();
    revisions = new Revisions(position, history.log());
    fenceRoom = new FenceRoom(fences, protections, ownership.locks(), drains);
    lockCommands =
        new LockCommands(fences, fenceRoom, ownership.leases(), ownership.locks(), revisions);
    fenceCommands = new FenceCommands(fences, fenceRoom, protections, lockCommands, revisions);
    quotaCommands = new QuotaCommands(keyspace);
    LeaseCommands.LockQueues queues =
        new LeaseCommands.LockQueues(fences, ownership.locks(), lockCommands);
    leaseCommands =
        new LeaseCommands(ownership.leases(), leased, keyspace, revisions, queues, drains);
  }

  /** The versions of keys, newest and older. */
  record Versions(Keyspace keyspace, RevisionHistory past, RevisionLog log) {}

  /** The parts that decide whether a write is allowed. */
  record Guarding(Fences fences, Protections protections, Access access) {}

  /** Who owns the leases and sessions after the last command. */
  private final Authorizer.Owners owners =
      new Authorizer.Owners() {
        @Override
        public @Nullable String ofLease(long lease) {
          return ownership.ownerOf(lease);
        }

        @Override
        public @Nullable String ofSession(long session) {
          return sessions.ownerOf(session);
        }
      };

  /** Whether the store must have the changes of all earlier commands before this one runs. */
  boolean readsRows(Command command) {
    return switch (command) {
      case Command.Grant grant -> fenceRoom.searchesFor(grant.fence());
      case Command.Acquire acquire -> fenceRoom.searchesFor(acquire.lock());
      case Command.DeclareExternal(var fence, _) -> fenceRoom.searchesFor(fence);
      default -> command.readsRows();
    };
  }

  /** About how many fences cannot be forgotten. */
  int fencesInUse() {
    return fenceRoom.inUse();
  }

  /** Why this caller may not do this now, or null if it may. */
  Outcome.@Nullable Denied denialOf(Caller whom, List<Need> needs) {
    return Authorizer.judge(access.policy(), whom, needs, owners);
  }

  /**
   * Why this caller may not use the session, or null if it may. A session contains its owner's
   * answers.
   */
  Outcome.@Nullable Denied denialOfSession(Caller whom, long session) {
    return access.policy().isEnforced()
        ? denialOf(whom, List.of(new Need.UseOfSession(session)))
        : null;
  }

  /**
   * Runs the command of a request that is within its limits, if its caller may do that as of this
   * entry; its changes go into the batch.
   *
   * @param answer limits what it reads
   */
  Outcome run(Request request, Batch intoBatch, EntryId at, long entryHlc, AnswerBudget answer) {
    Command command = request.command();
    caller = request.caller();
    if (access.policy().isEnforced()) {
      Outcome denied = denialOf(caller, Needs.of(request));
      if (denied != null) {
        return denied;
      }
    }
    long before = position.revision;
    Outcome outcome = execute(command, intoBatch, at, entryHlc, answer);
    long made = position.revision - before;
    Invariant.check(made >= 0, "E1: the revision never falls: %d after %d", before + made, before);
    Invariant.check(
        made <= 1 || mayPassLocksOn(command),
        "E1: this command makes one revision at most: %d after %d",
        before + made,
        before);
    if (outcome instanceof Fenced refusal) {
      fences.refused(refusal);
    }
    Invariant.check(
        made == 0 || !(outcome instanceof Refused),
        "E1: a refused command makes no revision: %d after %d",
        before + made,
        before);
    return outcome instanceof Outcome.NoRoom(var message) && !drains.getAsBoolean()
        ? new Outcome.Invalid(message)
        : outcome;
  }

  private static boolean mayPassLocksOn(Command command) {
    return command instanceof Command.LeaseCommand
        || command instanceof Command.LockCommand
        || command instanceof Command.EndHoldings
        || command instanceof Command.Release;
  }

  private Outcome execute(
      Command command, Batch intoBatch, EntryId at, long entryHlc, AnswerBudget answer) {
    batch = intoBatch;
    budget = answer;
    entry = at;
    hlc = entryHlc;
    keyspace.begin(position.revision + 1, hlc);
    revisions.begin(hlc);
    fences.begin(position.revision, hlc);
    lockCommands.begin();
    return switch (command) {
      case Command.Put put -> put(put);
      case Command.Delete delete -> delete(delete);
      case Command.Txn txn -> txn(txn);
      case Command.WholeTxn txn -> wholeTxn(txn);
      case Command.Compact(var revision) -> compact(revision);
      case Command.Grant grant -> fenceCommands.grant(grant);
      case Command.Release(var guard) -> fenceCommands.release(guard);
      case Command.NoteRefusals(var tokens) -> fenceCommands.noteRefusals(tokens);
      case Command.DeclareExternal(var fence, var mark) ->
          fenceCommands.declareExternal(fence, mark);
      case Command.Protect(var prefix, var fence) -> fenceCommands.protect(prefix, fence);
      case Command.ProtectByLock(var prefix, var lock) -> fenceCommands.protect(prefix, lock);
      case Command.Unprotect(var prefix, var guards) -> fenceCommands.unprotect(prefix, guards);
      case Command.OpenSession(var ttlMillis) -> openSession(ttlMillis);
      case Command.CloseSession(var session) -> {
        sessions.close(session);
        yield new Outcome.SessionClosed();
      }
      case Command.ExpireSessions(var ids) -> expire(ids);
      case Command.Freeing freeing -> free(freeing);
      case Command.LeaseCommand lease ->
          leaseCommands.run(lease, newId(), caller.owner(), entry.term(), batch);
      case Command.LockCommand lock -> lockCommands.run(lock, newId());
      case Command.AccessCommand change ->
          change(change, () -> access.run(change, caller, newId(), batch));
      case Command.ChangeAccessIf change ->
          change(change.change(), () -> access.run(change, caller, newId(), batch));
      case Command.QuotaCommand quota -> quotaCommands.run(quota);
    };
  }

  private Outcome free(Command.Freeing command) {
    return switch (command) {
      case Command.DeleteFence(var fence, var evenIfLive) ->
          fenceCommands.delete(fence, evenIfLive);
      case Command.DropAnswers(var acknowledged) -> {
        acknowledged.forEach(each -> sessions.acknowledge(each.session(), each.belowSequence()));
        yield new Outcome.AnswersDropped();
      }
      case Command.EndIdleSessions(var ids, var unusedSinceIndex) -> {
        int count = 0;
        for (long id : ids) {
          count += sessions.closeIfUnusedSince(id, unusedSinceIndex) ? 1 : 0;
        }
        yield new Outcome.SessionsExpired(count);
      }
      case Command.EndHoldings(var principal) ->
          new Outcome.HoldingsEnded(
              sessions.closeAllOf(principal),
              leaseCommands.endOf(principal, batch),
              ownership.leases().shares().of(principal));
    };
  }

  /** An id above every id of the clusters that this state was restored from. */
  private long newId() {
    return entry.index() + past.skippedRevisions();
  }

  /** A put is a transaction of one operation, and so is a deletion. */
  private Outcome put(Command.Put put) {
    TxnOp op = new TxnOp.Put(put.key(), put.value(), put.returnPrevious(), put.lease());
    Transaction transaction = new Transaction(keyspace, protections, leased, reader());
    Refused refusal = write(transaction, List.of(op), put.guards());
    if (refusal != null) {
      return refusal;
    }
    TxnResult.Put done = (TxnResult.Put) transaction.results().getFirst();
    return new Outcome.PutDone(position.revision, hlc, done.previous());
  }

  private Outcome delete(Command.Delete delete) {
    TxnOp op = new TxnOp.Delete(delete.range(), delete.returnPrevious());
    Transaction transaction = new Transaction(keyspace, protections, leased, reader());
    Refused refusal = write(transaction, List.of(op), delete.guards());
    if (refusal != null) {
      return refusal;
    }
    TxnResult.Delete done = (TxnResult.Delete) transaction.results().getFirst();
    return new Outcome.DeleteDone(position.revision, hlc, done.deleted(), done.previous());
  }

  private Outcome txn(Command.Txn txn) {
    Refused refusal = fences.check(txn.guards());
    if (refusal != null) {
      return refusal;
    }
    Transaction transaction = new Transaction(keyspace, protections, leased, reader());
    boolean succeeded = transaction.holds(txn.compares());
    refusal = write(transaction, succeeded ? txn.success() : txn.failure(), txn.guards());
    return refusal == null
        ? new Outcome.TxnDone(succeeded, transaction.results(), position.revision, hlc)
        : refusal;
  }

  private KeyReader reader() {
    return new KeyReader(keyspace, past, budget);
  }

  private Outcome wholeTxn(Command.WholeTxn txn) {
    Refused refusal = fences.check(txn.guards());
    if (refusal != null) {
      return refusal;
    }
    KeyReader reader = reader();
    TxnPath path =
        new TxnPath(txn.root(), txn.guards(), reader, token -> fences.check(token) == null);
    WholeWrites writes = new WholeWrites(keyspace, protections, leased, reader);
    WholeTransaction transaction = new WholeTransaction(path, reader, writes);
    StepResult.Chosen result = transaction.run(txn.root());
    refusal = end(transaction.refusal(), path.tokens());
    if (refusal != null) {
      return refusal;
    }
    var unused = fenceCommands.noteRefusals(path.endedTokens());
    return new Outcome.WholeTxnDone(result, hlc);
  }

  /** Runs the operations; returns why it cannot, or null on success. */
  private @Nullable Refused write(Transaction transaction, List<TxnOp> ops, List<Guard> guards) {
    Refused refusal = fences.check(guards);
    if (refusal != null) {
      return refusal;
    }
    return end(transaction.run(ops, guards), guards);
  }

  /** Commits the changes, or undoes them if a step or a quota refuses; returns that refusal. */
  private @Nullable Refused end(@Nullable Refused ofSteps, List<Guard> guards) {
    Refused refusal = ofSteps != null ? ofSteps : keyspace.overQuota();
    if (refusal != null) {
      keyspace.rollback();
      return refusal;
    }
    commit(guards);
    return null;
  }

  /** Keeps E1. */
  private void commit(List<Guard> guards) {
    if (keyspace.hasChanges()) {
      revisions.nextWithKeys();
      keyspace.carries(ownership.withHolders(guards));
      keyspace.commit(batch, leased);
    }
    fences.raiseMarks(guards, hlc);
  }

  /** The versions are dropped once this decision is stored. */
  private Outcome compact(long revision) {
    if (revision > position.revision) {
      return new Outcome.Invalid(
          "cannot compact at revision " + revision + ": the newest is " + position.revision);
    }
    Outcome.Invalid never = past.refusalIfSkipped(revision);
    if (never != null) {
      return never;
    }
    if (revision > position.compactedRevision) {
      past.compact(revision);
    }
    return new Outcome.Compacted(position.compactedRevision);
  }

  private Outcome openSession(long ttlMillis) {
    if (sessions.isFull()) {
      return new Outcome.Invalid(
          String.format(
              Locale.ROOT,
              "limit of %,d sessions reached; close some, or wait until silent ones expire",
              sessions.most()));
    }
    long id = newId();
    sessions.open(id, ttlMillis, entry.index(), caller.owner());
    return new Outcome.SessionOpened(id, ttlMillis);
  }

  /**
   * Once callers need roles, nobody may use a session without an owner: it could have answers that
   * were meant for another client.
   */
  private Outcome change(Command.AccessCommand command, Supplier<Outcome> run) {
    Policy before = access.policy();
    Outcome outcome = run.get();
    if (!before.isEnforced() && access.policy().isEnforced()) {
      sessions.closeAllOf("");
    }
    if (command instanceof Command.DropPrincipal(var principal)
        && outcome instanceof Outcome.AccessChanged
        && drains.getAsBoolean()) {
      sessions.closeAllOf(
          principal); // Its leases run out, because their holders rely on their time.
    }
    return outcome;
  }

  private Outcome expire(List<Long> ids) {
    int count = 0;
    for (long id : ids) {
      count += sessions.close(id) ? 1 : 0;
    }
    return new Outcome.SessionsExpired(count);
  }
}
