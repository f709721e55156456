package dev.palisade.kv.model;

import dev.palisade.kv.state.command.Bounds;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Command.Guard;
import dev.palisade.kv.state.command.Dialect;
import dev.palisade.kv.state.command.FenceHistory;
import dev.palisade.kv.state.command.Limits;
import dev.palisade.kv.state.command.LockShare;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Outcome.FenceKind;
import dev.palisade.kv.state.command.Outcome.FenceState;
import dev.palisade.kv.state.command.Outcome.Fenced;
import dev.palisade.kv.state.command.Outcome.Invalid;
import dev.palisade.kv.state.command.Query;
import dev.palisade.kv.state.command.Query.At;
import dev.palisade.kv.state.command.Request;
import dev.palisade.kv.state.command.RequestLimits;
import dev.palisade.kv.state.command.Step;
import dev.palisade.kv.state.command.StepResult;
import dev.palisade.kv.state.lease.LeaseView;
import dev.palisade.raft.EntryId;
import dev.palisade.raft.FeatureLevel;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A second implementation that is too simple to be wrong. It has no limits in bytes except that of
 * prefixes, and its refusals say less than the state machine's: {@link Descriptions} omits what may
 * differ. Not thread-safe.
 */
public final class NaiveModel {
  private final Bounds bounds;
  private final NaiveKeys keys = new NaiveKeys();
  private final NaiveFences fences;
  private final NaiveOwnership ownership;
  private final NaiveGrants grants;
  private final NaiveQueues queues;
  private final TreeMap<Long, NaiveSession> sessions = new TreeMap<>();

  /** The limit of each prefix in bytes. */
  private final TreeMap<byte[], Long> quotas = new TreeMap<>(Arrays::compareUnsigned);

  private final NaiveRevisions revisions = new NaiveRevisions();

  private int featureLevel = FeatureLevel.OLDEST;
  private long compactedRevision;
  private long hlc;

  /** The principal of the current command; empty if it has none. */
  private String caller = "";

  private static final class NaiveSession {
    final TreeMap<Long, Outcome> answers = new TreeMap<>();
    final Set<Long> refused = new HashSet<>();
    long acknowledgedBelow;
    long lastUsedIndex;
    String owner = "";

    /** How many answers it keeps for retries, without those that are known to be refusals. */
    long kept() {
      return answers.tailMap(acknowledgedBelow).keySet().stream()
          .filter(sequence -> !refused.contains(sequence))
          .count();
    }
  }

  public NaiveModel(Bounds bounds) {
    this.bounds = bounds;
    fences = new NaiveFences(bounds.fences());
    queues = new NaiveQueues(keys, fences);
    ownership =
        new NaiveOwnership(
            bounds.leases(),
            keys,
            fences,
            new NaiveLocks.Revisions() {
              @Override
              public long next() {
                return nextRevision();
              }

              @Override
              public long hlc() {
                return hlc;
              }
            });
    grants = new NaiveGrants(bounds, fences, ownership.revisions());
  }

  public long revision() {
    return revisions.newest();
  }

  public long compactedRevision() {
    return compactedRevision;
  }

  /** The timestamp of the revision, or of the last one before it. */
  public long hlcOf(long revision) {
    return revisions.hlcOf(revision);
  }

  /** The ids of all open sessions, ascending. */
  public List<Long> sessions() {
    return List.copyOf(sessions.keySet());
  }

  /** Whether this session was opened and has not ended. */
  public boolean isSessionOpen(long session) {
    return sessions.containsKey(session);
  }

  /**
   * The highest sequence that the session has used; 0 if none, or if the session does not exist.
   */
  public long newestSequence(long session) {
    NaiveSession open = sessions.get(session);
    return open == null || open.answers.isEmpty() ? 0 : open.answers.lastKey();
  }

  /** Whether it still has the answer to this command, which must then not run again. */
  public boolean hasAnswered(Request.Once once) {
    NaiveSession session = sessions.get(once.session());
    return session != null && session.answers.containsKey(once.sequence());
  }

  /** The fence of each protected prefix; a fence may occur several times. */
  public Collection<String> protectingFences() {
    return fences.protections.values();
  }

  public @Nullable FenceState fence(String name) {
    return fences.states.get(name);
  }

  /** The ids of all leases, ascending. */
  public List<Long> leases() {
    return List.copyOf(ownership.leases.keySet());
  }

  /** What an expiry of this lease must name; 0 if it does not exist. */
  public long renewalsOf(long lease) {
    LeaseView known = ownership.leases.get(lease);
    return known == null ? 0 : known.renewals();
  }

  /** The lease id that the store has picked last; 0 below the feature level of spare ids. */
  public long newestSpare() {
    return ownership.hasSpares ? ownership.lastPicked() : 0;
  }

  public boolean hasLease(long lease) {
    return ownership.leases.containsKey(lease);
  }

  /** The tickets of all places in this lock, ascending. */
  public List<Long> tickets(String lock) {
    return Stream.concat(fences.locks.holders(lock).stream(), fences.locks.waiters(lock).stream())
        .map(place -> place.ticket)
        .toList();
  }

  /** The tokens of all holders of this lock, ascending. */
  public List<Long> tokens(String lock) {
    return fences.locks.holders(lock).stream().map(place -> place.token).toList();
  }

  /** How many versions and deletions reads can still see. */
  public long versionsToKeep() {
    return keys.versionsToKeep(compactedRevision);
  }

  /** Applies a log entry without a command: only time passes. */
  public void pass(long entryHlc) {
    hlc = Math.max(entryHlc, hlc + 1);
  }

  /** Applies a leader's gap. */
  public void leaveGap(long entryHlc, long wallMillis) {
    pass(entryHlc);
    if (featureLevel >= FeatureLevel.SAFE_DEFAULTS) {
      revisions.leaveGap(wallMillis, hlc);
    }
  }

  /** The revision of the last gap; 0 if there was none. */
  public long lastGap() {
    return revisions.lastGap();
  }

  /** Whether a gap has skipped this revision. */
  public boolean hasSkipped(long revision) {
    return revisions.lastUpTo(revision) != revision && revision < revision();
  }

  /** The rules of this feature level apply from the next entry on. */
  public void continueAt(int level) {
    featureLevel = level;
    if (level >= FeatureLevel.DRAINING) {
      revisions.identify(hlc);
    }
    ownership.picksByTime = level >= FeatureLevel.ONE_TRANSACTION;
    queues.excludes = level >= FeatureLevel.SAFE_DEFAULTS;
    ownership.hasSpares = level >= FeatureLevel.SPARE_LEASES;
    fences.drains = level >= FeatureLevel.DRAINING;
    fences.isStrict = level >= FeatureLevel.SAFE_DEFAULTS;
  }

  /** Applies the command of the entry at this index. */
  public Outcome apply(EntryId id, long entryHlc, Request request) {
    pass(entryHlc);
    Request.Once once = request.once();
    boolean isUnknown =
        request.command().featureLevel() > Math.max(featureLevel, FeatureLevel.DRAINING);
    if (Limits.check(
                request,
                featureLevel >= FeatureLevel.ANY_SIZE
                    ? RequestLimits.CEILING
                    : RequestLimits.ORIGINAL)
            != null
        || isUnknown) {
      return new Invalid("");
    }
    leaveGapBefore(request.command());
    caller = request.caller().owner();
    if (once == null) {
      return run(id, request.command());
    }
    NaiveSession session = sessions.get(once.session());
    if (session == null) {
      return new Outcome.NoSuchSession(once.session());
    }
    use(session, id, request, once);
    if (once.sequence() < session.acknowledgedBelow) {
      return new Invalid("");
    }
    Outcome outcome = session.answers.get(once.sequence());
    if (outcome == null) {
      long free = bounds.answers() - kept(_ -> true);
      boolean isFull =
          free <= 0 || fences.hasItsShare(session.owner, kept(session.owner::equals), free);
      if (isFull && session.kept() > 0) {
        session.refused.add(once.sequence());
        outcome = new Invalid("");
      } else {
        outcome = run(id, request.command());
      }
      session.answers.put(once.sequence(), outcome);
    }
    return fences.drains && session.refused.contains(once.sequence())
        ? new Outcome.NoRoom("")
        : outcome;
  }

  private void leaveGapBefore(Command command) {
    if (featureLevel >= FeatureLevel.SAFE_DEFAULTS) {
      revisions.leaveGapIfFirstToken(command, hlc);
    }
  }

  private long idOf(EntryId entry) {
    return entry.index() + revisions.skipped();
  }

  private static void use(NaiveSession session, EntryId id, Request request, Request.Once once) {
    session.lastUsedIndex = id.index();
    session.owner = session.owner.isEmpty() ? request.caller().owner() : session.owner;
    session.acknowledgedBelow = Math.max(session.acknowledgedBelow, once.acknowledgedBelow());
  }

  /**
   * Applies an entry whose command asked for a short answer that the state machine could not give.
   * Only time passes, and acknowledged answers are dropped.
   */
  public void decline(EntryId id, long entryHlc, Request request) {
    pass(entryHlc);
    leaveGapBefore(request.command());
    Request.Once once = request.once();
    NaiveSession session = once == null ? null : sessions.get(once.session());
    if (once != null && session != null) {
      use(session, id, request, once);
    }
  }

  private long kept(Predicate<String> owners) {
    return sessions.values().stream()
        .filter(each -> owners.test(each.owner))
        .mapToLong(NaiveSession::kept)
        .sum();
  }

  private Outcome run(EntryId id, Command command) {
    long before = revision();
    fences.locks.grantsLeft = bounds.handovers();
    queues.begin();
    Outcome outcome = execute(id, command);
    fences.past.endAllBut(fences::hasNotEnded, before, hlc);
    if (outcome instanceof Fenced refusal) {
      fences.past.refused(refusal, hlc);
    }
    queues.finish(ownership.revisions());
    if (command instanceof Command.Txn txn
        && outcome instanceof Outcome.TxnDone done
        && ownership.endsWith(txn, caller)) {
      run(id, new Command.RevokeLease(txn.endLease(), List.of()));
      return done.withLeaseEnded();
    }
    return outcome;
  }

  private Outcome execute(EntryId id, Command command) {
    try {
      return switch (command) {
        case Command.Put put -> {
          StepResult.Put done = (StepResult.Put) write(put, idOf(id)).results().getFirst();
          yield new Outcome.PutDone(revision(), hlc, done.previous());
        }
        case Command.Delete delete -> {
          StepResult.Delete done = (StepResult.Delete) write(delete, idOf(id)).results().getFirst();
          yield new Outcome.DeleteDone(revision(), hlc, done.deleted(), done.previous());
        }
        case Command.Txn txn -> new Outcome.TxnDone(write(txn, idOf(id)), hlc, txn.dialect());
        case Command.Compact(var revision) -> {
          refuseIf(revision > revision());
          compactedRevision = Math.max(compactedRevision, revisions.lastUpTo(revision));
          yield new Outcome.Compacted(compactedRevision);
        }
        case Command.Grant grant -> grants.grant(grant);
        case Command.NoteRefusals(var tokens) -> grants.noteRefusals(tokens);
        case Command.Release(var guard) -> release(guard);
        case Command.DeclareExternal(var fence, var mark) ->
            grants.declare(fence, mark, revision());
        case Command.Protect(var prefix, var fence) -> grants.protect(prefix, fence, revision());
        case Command.ProtectByLock(var prefix, var lock) ->
            grants.protectByLock(prefix, lock, revision());
        case Command.ReplaceProtection(var prefix, var by, var guards) ->
            grants.replace(prefix, by, guards, revision());
        case Command.Unprotect(var prefix, var guards) -> grants.unprotect(prefix, guards);
        case Command.OpenSession(var ttlMillis) -> open(id, ttlMillis);
        case Command.CloseSession(var session) -> {
          sessions.remove(session);
          yield new Outcome.SessionClosed();
        }
        case Command.ExpireSessions(var ids) -> {
          int before = sessions.size();
          ids.forEach(sessions::remove);
          yield new Outcome.SessionsExpired(before - sessions.size());
        }
        case Command.Freeing freeing -> free(freeing);
        case Command.LeaseCommand lease ->
            ownership.run(lease, idOf(id), caller, id.term(), revision());
        case Command.LockCommand lock -> ownership.run(lock, idOf(id), revision());
        case Command.SetQuota(var prefix, var limitBytes) -> {
          quotas.put(prefix, limitBytes);
          yield new Outcome.QuotaSet(keys.bytesBelow(prefix, revision()), true);
        }
        case Command.RemoveQuota(var prefix) -> {
          refuseIf(quotas.remove(prefix) == null);
          yield new Outcome.QuotaRemoved();
        }
        case Command.AccessCommand _, Command.ChangeAccessIf _ ->
            throw new IllegalArgumentException("the model does not support roles");
      };
    } catch (NaiveFences.RefusedException refused) {
      return refused.refusal();
    }
  }

  private Outcome.Released release(Guard guard) {
    requireMinted(guard.fence());
    fences.checkGuards(List.of(guard));
    fences.locks.removeHolder(guard);
    fences.release(guard);
    Outcome.Released released = new Outcome.Released(nextRevision(), hlc);
    fences.locks.passOn(guard.fence(), ownership.revisions());
    return released;
  }

  private StepResult.Chosen write(Command.Write write, long index) {
    long before = revision();
    fences.checkGuards(write.guards());
    NaiveTxn txn = new NaiveTxn(write, keys, fences, before);
    txn.checkWrites(ownership, featureLevel);
    txn.checkRevisions(compactedRevision, revisions);
    StepResult.Chosen result = txn.run(hlc);
    requireRoom(before + 1);
    try {
      queues.admit(txn.attached, txn.fenceSteps(), index);
      check(txn.fenceSteps());
    } catch (NaiveFences.RefusedException refused) {
      keys.undo(before + 1);
      throw refused;
    }
    long written = keys.hasChangedAt(before + 1) ? nextRevision() : before;
    queues.entered(txn.attached);
    fences.raiseMarks(txn.carried, hlc);
    var unused = grants.noteRefusals(txn.ended);
    List<StepResult> ofFences = new ArrayList<>();
    txn.fenceSteps().forEach(step -> ofFences.add(run(step, index)));
    fences.past.endAllBut(fences::hasNotEnded, written, hlc);
    return NaiveTxn.with(ofFences.iterator(), result, before);
  }

  private void check(List<Step.OfFence> steps) {
    List<Step.TakeFence> takes =
        steps.stream()
            .filter(Step.TakeFence.class::isInstance)
            .map(Step.TakeFence.class::cast)
            .toList();
    for (Step.OfFence step : steps) {
      if (step instanceof Step.ReleaseFence(var token)) {
        requireMinted(token.fence());
        fences.checkGuards(List.of(token));
      } else if (step instanceof Step.TakeFence) {
        refuseIf(takes.size() > 1);
        refuseIf(
            steps.stream()
                .anyMatch(
                    other ->
                        other instanceof Step.ReleaseFence && other.fence().equals(step.fence())));
      }
    }
    for (Step.TakeFence take : takes) {
      if (take.lease() == 0) {
        requireMinted(take.fence());
        grants.requireNoHolder(take.fence());
        fences.makeRoom(take.fence());
      } else {
        ownership.admit(acquireOf(take));
      }
    }
  }

  private StepResult run(Step.OfFence step, long index) {
    if (step instanceof Step.ReleaseFence(var token)) {
      return fences.refusalOf(token) != null
          ? new StepResult.Fence(0, "", revision())
          : new StepResult.Fence(token.token(), "", release(token).revision());
    }
    if (step instanceof Step.TakeFence take) {
      var unused =
          take.lease() == 0
              ? grants.grant(new Command.Grant(take.fence(), take.holder(), false))
              : ownership.run(acquireOf(take), index, revision());
    }
    return fences.read(step.fence(), revision());
  }

  private static Command.Acquire acquireOf(Step.TakeFence take) {
    return new Command.Acquire(
        take.fence(),
        take.lease(),
        take.holder(),
        new LockShare(LockShare.Mode.EXCLUSIVE, 0, 0),
        true);
  }

  private void requireMinted(String fence) {
    FenceState state = fences.states.get(fence);
    refuseIf(state != null && state.kind() == FenceKind.EXTERNAL);
  }

  /** Undoes the changes of a revision if a quota has no room for them. */
  private void requireRoom(long next) {
    for (byte[] prefix : quotas.keySet()) {
      long before = keys.bytesBelow(prefix, next - 1);
      long added = keys.bytesBelow(prefix, next) - before;
      long limit = quotas.get(prefix);
      if (added > 0 && before + added > limit) {
        keys.undo(next);
        throw new NaiveFences.RefusedException(new Outcome.OverQuota(prefix, before, limit, added));
      }
    }
  }

  private long nextRevision() {
    return revisions.next(hlc);
  }

  private Outcome open(EntryId entry, long ttlMillis) {
    if (sessions.size() >= bounds.sessions()) {
      refuseIf(!fences.drains);
      Comparator<NaiveSession> first =
          Comparator.<NaiveSession>comparingLong(each -> -sessionsOf(each.owner))
              .thenComparing(each -> each.owner)
              .thenComparingLong(each -> each.lastUsedIndex);
      sessions.values().remove(Collections.min(sessions.values(), first));
    }
    NaiveSession session = new NaiveSession();
    session.lastUsedIndex = entry.index();
    session.owner = caller;
    sessions.put(idOf(entry), session);
    return new Outcome.SessionOpened(idOf(entry), ttlMillis);
  }

  private long sessionsOf(String owner) {
    return sessions.values().stream().filter(each -> each.owner.equals(owner)).count();
  }

  private Outcome free(Command.Freeing command) {
    int before = sessions.size();
    return switch (command) {
      case Command.DeleteFence(var fence, var evenIfLive) ->
          grants.delete(fence, evenIfLive, revision());
      case Command.DropAnswers(var acknowledged) -> {
        for (Command.Acknowledged each : acknowledged) {
          NaiveSession session = sessions.get(each.session());
          if (session != null) {
            session.acknowledgedBelow = Math.max(session.acknowledgedBelow, each.belowSequence());
          }
        }
        yield new Outcome.AnswersDropped();
      }
      case Command.EndIdleSessions(var ids, var index) -> {
        sessions
            .entrySet()
            .removeIf(
                each -> ids.contains(each.getKey()) && each.getValue().lastUsedIndex <= index);
        yield new Outcome.SessionsExpired(before - sessions.size());
      }
      case Command.EndHoldings(var principal) -> {
        sessions.values().removeIf(each -> each.owner.equals(principal));
        yield new Outcome.HoldingsEnded(
            before - sessions.size(), ownership.endAllOf(principal, revision()), 0);
      }
    };
  }

  private static void refuseIf(boolean condition) {
    if (condition) {
      throw new NaiveFences.RefusedException(new Invalid(""));
    }
  }

  /** The answer to a read of keys from a state machine that has applied the same entries. */
  public Query.Answer read(Query query) {
    if (query instanceof Query.PastOfFence(var fence)) {
      FenceHistory past = fences.past.of(fence);
      List<Long> live =
          past.tokens().stream()
              .map(FenceHistory.Tenure::token)
              .filter(token -> fences.refusalOf(new Guard(fence, token)) == null)
              .toList();
      return new Query.Answer.FenceRemembered(fence(fence), past, live, revision());
    }
    if (query instanceof Query.Txn(var root)) {
      return read(root);
    }
    long revision =
        switch (query.at()) {
          case At.Newest() -> revision();
          case At.Revision(var number) -> number;
          case At.Watchable(var number) ->
              number == compactedRevision && number < revision() ? 0 : number;
          case At.Hlc(var limit) -> revisions.lastAt(limit);
          case At.Token(var token) -> fences.past.lastRevisionOf(token, revision());
        };
    return revision < Math.max(compactedRevision, 1)
            || revision > revision()
            || hasSkipped(revision)
        ? new Query.Answer.Refused(new Invalid(""))
        : stateOf(revision, query);
  }

  private Query.Answer read(Step.Choice root) {
    if (Limits.check(new Query.Txn(root)) != null) {
      return new Query.Answer.Refused(new Invalid(""));
    }
    try {
      NaiveTxn txn =
          new NaiveTxn(new Command.Txn(root, List.of(), Dialect.WHOLE), keys, fences, revision());
      txn.checkRevisions(compactedRevision, revisions);
      return new Query.Answer.Transacted(txn.run(hlc));
    } catch (NaiveFences.RefusedException refused) {
      return new Query.Answer.Refused(refused.refusal());
    }
  }

  /** The result of a read at this revision, even if the revision was compacted since. */
  public Query.Answer stateOf(long revision, Query query) {
    return switch (query) {
      case Query.Get(var key, _) -> new Query.Answer.Got(keys.get(key, revision), revision);
      case Query.Range(var range, _) ->
          new Query.Answer.Ranged(keys.range(range, revision), revision);
      case Query.Txn(var root) ->
          new Query.Answer.Transacted(
              new NaiveTxn(new Command.Txn(root, List.of(), Dialect.WHOLE), keys, fences, revision)
                  .run(hlc));
      case Query.LastChange _ -> throw new IllegalArgumentException("not modelled: " + query);
      case Query.CheckFence _, Query.ListFences _, Query.PastOfFence _ ->
          throw new IllegalArgumentException("not a read of keys: " + query);
    };
  }
}
