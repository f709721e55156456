package dev.palisade.kv.state;

import dev.palisade.kv.access.Caller;
import dev.palisade.kv.access.Policy;
import dev.palisade.kv.access.Rights;
import dev.palisade.kv.access.Verb;
import dev.palisade.kv.state.auth.Access;
import dev.palisade.kv.state.auth.Authorizer;
import dev.palisade.kv.state.auth.Need;
import dev.palisade.kv.state.auth.Needs;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Command.Guard;
import dev.palisade.kv.state.command.Dialect;
import dev.palisade.kv.state.command.LockKeys;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Outcome.Fenced;
import dev.palisade.kv.state.command.Outcome.Refused;
import dev.palisade.kv.state.command.Protector;
import dev.palisade.kv.state.command.Request;
import dev.palisade.kv.state.command.StepResult;
import dev.palisade.kv.state.fence.Fences;
import dev.palisade.kv.state.fence.LiveTokens;
import dev.palisade.kv.state.fence.Protections;
import dev.palisade.kv.state.keys.AnswerBudget;
import dev.palisade.kv.state.keys.KeyReader;
import dev.palisade.kv.state.keys.KeyWrites;
import dev.palisade.kv.state.keys.Keyspace;
import dev.palisade.kv.state.keys.LockHolder;
import dev.palisade.kv.state.keys.Proofs;
import dev.palisade.kv.state.keys.QuotaCommands;
import dev.palisade.kv.state.keys.RevisionHistory;
import dev.palisade.kv.state.keys.RevisionLog;
import dev.palisade.kv.state.keys.Revisions;
import dev.palisade.kv.state.keys.Transaction;
import dev.palisade.kv.state.keys.TxnPath;
import dev.palisade.kv.state.lease.ForeignLeases;
import dev.palisade.kv.state.lease.Lease;
import dev.palisade.kv.state.lease.LeasedKeys;
import dev.palisade.kv.state.legacy.FlatTransaction;
import dev.palisade.kv.state.legacy.OldestKey;
import dev.palisade.kv.state.lock.EtcdTurns;
import dev.palisade.kv.state.lock.FenceRoom;
import dev.palisade.kv.state.lock.LockCommands;
import dev.palisade.kv.state.lock.Ownership;
import dev.palisade.kv.state.session.Sessions;
import dev.palisade.kv.state.store.AppliedPosition;
import dev.palisade.kv.state.store.Batch;
import dev.palisade.kv.state.store.MembershipRow;
import dev.palisade.raft.EntryId;
import dev.palisade.raft.Invariant;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Executes commands. It checks a command completely before changing anything, or undoes the
 * changes: a refusal leaves no trace except the answer that the session keeps, the entry of a
 * refused token in the history of its fence, and a claim of {@link EtcdTurns}. Not thread-safe.
 *
 * <p>E1: the revision rises by one with a command that changes a key, a fence or a protection, and
 * with no other; and by one more for each lock that the command passes on, and each further change
 * of a fence in a transaction. If a guard raises the mark of an external fence, that has no
 * revision of its own. The lease of a transaction ends as if the next command had revoked it.
 */
final class CommandExecutor {
  private final AppliedPosition position;
  private final Keyspace keyspace;
  private final RevisionHistory past;
  private final Fences fences;
  private final Protections protections;
  private final Access access;
  private final ForeignLeases foreignLeases;
  private final Sessions sessions;
  private final Ownership ownership;
  private final LeasedKeys leased;
  private final Revisions revisions;
  private final LeaseCommands leaseCommands;
  private final LockCommands lockCommands;
  private final EtcdTurns etcdTurns;
  private final FenceCommands fenceCommands;
  private final QuotaCommands quotaCommands;
  private final FenceRoom fenceRoom;
  private final FenceSteps fenceSteps;
  private final LiveTokens liveTokens;
  private final MembershipRow membership;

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
      MembershipRow membership) {
    this.membership = membership;
    this.position = position;
    this.keyspace = history.keyspace();
    this.past = history.past();
    this.fences = guarding.fences();
    this.protections = guarding.protections();
    this.access = guarding.access();
    this.foreignLeases = guarding.foreignLeases();
    this.sessions = sessions;
    this.ownership = ownership;
    leased = ownership.leased();
    revisions = new Revisions(position, history.log());
    fenceRoom = new FenceRoom(fences, protections, ownership.locks(), membership::rules);
    lockCommands =
        new LockCommands(fences, fenceRoom, ownership.leases(), ownership.locks(), revisions);
    fenceCommands =
        new FenceCommands(fences, fenceRoom, protections, lockCommands, revisions, membership);
    etcdTurns = new EtcdTurns(keyspace, fences, ownership.locks(), lockCommands);
    leased.listen(etcdTurns);
    fenceSteps = new FenceSteps(fenceCommands, lockCommands, revisions);
    liveTokens = new LiveTokens(token -> fences.check(token) == null, lockCommands::liveToken);
    quotaCommands = new QuotaCommands(keyspace);
    LeaseCommands.LockQueues queues =
        new LeaseCommands.LockQueues(fences, ownership.locks(), lockCommands);
    leaseCommands =
        new LeaseCommands(
            ownership.leases(), leased, keyspace, revisions, queues, membership::rules);
  }

  /** The versions of keys, newest and older. */
  record Versions(Keyspace keyspace, RevisionHistory past, RevisionLog log) {}

  /** The parts that decide whether a write is allowed. */
  record Guarding(
      Fences fences, Protections protections, Access access, ForeignLeases foreignLeases) {}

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

        @Override
        public boolean barsFromLease(long lease, Rights rights) {
          return foreignLeases.bars(lease, rights);
        }
      };

  /** Whether the store must have the changes of all earlier commands before this one runs. */
  boolean readsRows(Command command) {
    return switch (command) {
      case Command.Grant grant -> fenceRoom.searchesFor(grant.fence());
      case Command.Acquire acquire -> fenceRoom.searchesFor(acquire.lock());
      case Command.SpareAcquire spare -> fenceRoom.searchesFor(spare.acquire().lock());
      case Command.RevokeLease(var id, _) ->
          ownership.leases().find(id) instanceof Lease lease && lease.keys > 0;
      case Command.DeclareExternal(var fence, _) -> fenceRoom.searchesFor(fence);
      case Command.Txn txn when txn.root().changesFences() && fences.isFull() -> true;
      default -> command.readsRows();
    };
  }

  LiveTokens liveTokens() {
    return liveTokens;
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
      Outcome denied = denialOf(caller, needsOf(request));
      if (denied != null) {
        return denied;
      }
    }
    long before = position.revision;
    etcdTurns.begin(command);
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
    etcdTurns.finish();
    if (command instanceof Command.Txn txn
        && txn.endLease() != 0
        && outcome instanceof Outcome.TxnDone done) {
      beginRevision();
      outcome = leaseCommands.endAfter(txn, caller.owner(), batch) ? done.withLeaseEnded() : done;
      etcdTurns.finish();
    }
    return outcome instanceof Outcome.NoRoom(var message) && !membership.rules().answersNoRoom()
        ? new Outcome.Invalid(message)
        : outcome;
  }

  /** What a revoke needs depends on who owns the lease, which only the state knows. */
  private List<Need> needsOf(Request request) {
    List<Need> needs = Needs.of(request);
    if (!(request.command() instanceof Command.RevokeLease(var id, _))) {
      return needs;
    }
    Lease lease = membership.rules().guardsRevokes() ? ownership.leases().find(id) : null;
    if (lease == null || !caller.owner().equals(ownership.ownerOf(id))) {
      needs.addFirst(new Need.OfCluster(Verb.LEASE));
    }
    if (lease != null && "".equals(ownership.ownerOf(id))) {
      needs.add(
          new Need.EndOfLease(
              id, keyspace.pieces().passing(leased.of(lease)), List.copyOf(lease.locks())));
    }
    return needs;
  }

  private static boolean mayPassLocksOn(Command command) {
    return command instanceof Command.LeaseCommand
        || command instanceof Command.LockCommand
        || command instanceof Command.EndHoldings
        || command instanceof Command.Release
        || (command instanceof Command.Txn txn && txn.root().changesFences());
  }

  private Outcome execute(
      Command command, Batch intoBatch, EntryId at, long entryHlc, AnswerBudget answer) {
    batch = intoBatch;
    budget = answer;
    entry = at;
    hlc = entryHlc;
    beginRevision();
    return switch (command) {
      case Command.Write write -> write(write);
      case Command.Compact(var revision) -> compact(revision);
      case Command.Grant grant -> fenceCommands.grant(grant);
      case Command.Release(var guard) -> fenceCommands.release(guard);
      case Command.NoteRefusals(var tokens) -> fenceCommands.noteRefusals(tokens);
      case Command.DeclareExternal(var fence, var mark) ->
          fenceCommands.declareExternal(fence, mark);
      case Command.Protect(var prefix, var fence) ->
          fenceCommands.protect(prefix, new Protector.Fence(fence));
      case Command.ProtectByLock(var prefix, var lock) -> fenceCommands.protect(prefix, lock);
      case Command.ReplaceProtection replace -> fenceCommands.replace(replace);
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

  private void beginRevision() {
    keyspace.begin(position.revision + 1, hlc);
    revisions.begin(hlc);
    fences.begin(position.revision, hlc);
    lockCommands.begin();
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

  private Outcome write(Command.Write write) {
    Refused refusal = fences.check(write.guards());
    if (refusal != null) {
      return refusal;
    }
    KeyReader reader = new KeyReader(keyspace, past, budget);
    Outcome outcome =
        !membership.rules().hasOneTransaction() && write.dialect() != Dialect.WHOLE
            ? runFlat(write, reader)
            : runSteps(write, reader);
    if (outcome instanceof Refused) {
      keyspace.rollback();
    }
    return outcome;
  }

  private Outcome runSteps(Command.Write write, KeyReader reader) {
    Transaction txn = new Transaction(write, reader, liveTokens);
    TxnPath path = txn.path();
    Proofs proofs =
        new Proofs(
            keyspace,
            reader,
            lock -> holderOf(lock, reader),
            fenceCommands::proves,
            membership.rules());
    Refused refusal = txn.runKeySteps(new KeyWrites(keyspace, protections, leased, reader, proofs));
    refusal = refusal != null ? refusal : keyspace.overQuota();
    if (refusal == null) {
      refusal = etcdTurns.admit(keyspace.attached(), path.fenceSteps(), newId());
    }
    if (refusal == null && !path.fenceSteps().isEmpty()) {
      refusal = fenceSteps.admit(path.fenceSteps(), newId());
    }
    if (refusal != null) {
      return refusal;
    }
    commit(path.tokens());
    var unused = fenceCommands.noteRefusals(path.endedTokens());
    fences.begin(position.revision, hlc); // A token that ends here was live for the writes.
    return outcomeOf(write, txn.finish(step -> fenceSteps.run(step, newId())));
  }

  private Outcome runFlat(Command.Write write, KeyReader reader) {
    FlatTransaction txn = new FlatTransaction(keyspace, protections, leased, reader);
    Refused refusal = txn.run(write.root(), write.guards());
    refusal = refusal != null ? refusal : keyspace.overQuota();
    if (refusal != null) {
      return refusal;
    }
    commit(write.guards());
    return outcomeOf(write, txn.result());
  }

  private byte[] holderOf(LockKeys lock, KeyReader reader) {
    return membership.rules().hasOneTransaction()
        ? LockHolder.of(lock, reader, past.restoredAt(), membership.rules())
        : OldestKey.of(lock, reader);
  }

  private Outcome outcomeOf(Command.Write write, StepResult.Chosen root) {
    return switch (write) {
      case Command.Txn txn -> new Outcome.TxnDone(root, hlc, txn.dialect());
      case Command.Put _ -> {
        StepResult.Put put = (StepResult.Put) root.results().getFirst();
        yield new Outcome.PutDone(root.revision(), hlc, put.previous());
      }
      case Command.Delete _ -> {
        StepResult.Delete delete = (StepResult.Delete) root.results().getFirst();
        yield new Outcome.DeleteDone(root.revision(), hlc, delete.deleted(), delete.previous());
      }
    };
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
        && membership.rules().endsSessionsOfDroppedPrincipals()) {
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
