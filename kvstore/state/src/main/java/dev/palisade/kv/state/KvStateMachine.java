package dev.palisade.kv.state;

import dev.palisade.kv.access.Caller;
import dev.palisade.kv.access.Interval;
import dev.palisade.kv.access.Policy;
import dev.palisade.kv.state.auth.Access;
import dev.palisade.kv.state.auth.Need;
import dev.palisade.kv.state.codec.OutcomeCodec;
import dev.palisade.kv.state.command.Bounds;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Limits;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Query;
import dev.palisade.kv.state.command.Request;
import dev.palisade.kv.state.command.RequestLimits;
import dev.palisade.kv.state.command.Shares;
import dev.palisade.kv.state.command.Usage;
import dev.palisade.kv.state.fence.Fences;
import dev.palisade.kv.state.fence.LiveTokens;
import dev.palisade.kv.state.fence.Protections;
import dev.palisade.kv.state.keys.AnswerBudget;
import dev.palisade.kv.state.keys.Deferral;
import dev.palisade.kv.state.keys.KeyChanges;
import dev.palisade.kv.state.keys.KeyReader;
import dev.palisade.kv.state.keys.Keyspace;
import dev.palisade.kv.state.keys.KnownCounts;
import dev.palisade.kv.state.keys.PairSource;
import dev.palisade.kv.state.keys.Quota;
import dev.palisade.kv.state.keys.RevisionHistory;
import dev.palisade.kv.state.keys.RevisionLog;
import dev.palisade.kv.state.keys.Sweep;
import dev.palisade.kv.state.keys.Version;
import dev.palisade.kv.state.lease.ForeignLeases;
import dev.palisade.kv.state.lease.LeasesAhead;
import dev.palisade.kv.state.lock.Ownership;
import dev.palisade.kv.state.session.Session;
import dev.palisade.kv.state.session.SessionView;
import dev.palisade.kv.state.session.Sessions;
import dev.palisade.kv.state.store.AppliedPosition;
import dev.palisade.kv.state.store.Batch;
import dev.palisade.kv.state.store.ClockFaults;
import dev.palisade.kv.state.store.Continuation;
import dev.palisade.kv.state.store.Epochs;
import dev.palisade.kv.state.store.Layout;
import dev.palisade.kv.state.store.Lineage;
import dev.palisade.kv.state.store.MembershipRow;
import dev.palisade.kv.state.store.PieceWriter;
import dev.palisade.kv.state.store.RevisionJump;
import dev.palisade.kv.state.store.Rules;
import dev.palisade.kv.state.store.StateHash;
import dev.palisade.kv.state.store.StateSizes;
import dev.palisade.kv.state.store.Store;
import dev.palisade.kv.state.store.TermStart;
import dev.palisade.kv.state.store.TermStarts;
import dev.palisade.raft.Entry;
import dev.palisade.raft.EntryId;
import dev.palisade.raft.EntryKind;
import dev.palisade.raft.Invariant;
import dev.palisade.raft.StateMachine;
import dev.palisade.raft.clock.Hlc;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The replicated key-value state. It applies entries in log order and returns one outcome for each.
 * Each call of {@link #apply} writes one atomic batch to the store, which includes the applied
 * index. With any store and any batches, the same entries give the same outcomes, the same reads
 * and the same {@link #stateHash}. One thread at a time.
 *
 * <p>After an exception, the state in memory may be ahead of the store: open a new machine on the
 * store.
 *
 * <p>M1: entries are applied once each, without gaps. M2: the store's applied index, revision and
 * hash change in the same batch as the effects of the entries. M3: timestamps rise strictly with
 * every entry, whatever the clocks of the leaders showed.
 */
public final class KvStateMachine implements StateMachine<Outcome> {
  /** A call applies no further entry once it has this many bytes of changes or answers. */
  private static final int MOST_AT_ONCE_BYTES = Limits.ANSWER_BYTES;

  private static final Outcome NO_COMMAND = new Outcome.Invalid("the entry holds no command");

  private static final Outcome NO_ROOM_FOR_A_LONG_ANSWER =
      new Outcome.NoRoom("no room for a long answer until clients acknowledge earlier ones");

  private final Store store;
  private final KnownCounts counts = new KnownCounts();
  private final Bounds bounds;
  private final AppliedPosition position = new AppliedPosition();
  private final StateHash hash;
  private final Keyspace keyspace;
  private final RevisionLog log;
  private final Epochs epochs;
  private final RevisionGaps gaps;
  private final TermStarts termStarts;
  private final ClockFaults clockFaults;
  private final RevisionHistory history;
  private final Fences fences;
  private final Protections protections;
  private final Access access;
  private final Ownership ownership;
  private final ForeignLeases foreignLeases;
  private final Sessions sessions;
  private final CommandExecutor executor;
  private final Reads reads;
  private final Sweep sweep;
  private final PieceWriter pieces;
  private final LeasesAhead leasesAhead = new LeasesAhead();
  private final MembershipRow membership;
  private final long importedRevision;

  /** Not null if the state was restored, and the next entry begins an epoch. */
  private volatile @Nullable RevisionJump pendingJump;

  /** How far the store is swept; {@link Long#MAX_VALUE} if no compaction is unfinished. */
  private volatile long sweptRevision;

  private Batch batch = new Batch();
  private LongConsumer beforeCompaction = _ -> {};

  /** Null unless a call of {@link #apply} runs. */
  private @Nullable Progress beforeCall;

  /** The size of the keys and values that the current call of {@link #apply} has read. */
  private long answeredBytes;

  /**
   * It ends its call of {@link #apply}, so that no compaction drops its pairs before they are in a
   * view.
   */
  private @Nullable Outline outline;

  private record Outline(Outcome outcome, List<PairSource> sources) {}

  /** Opens the state in this store, empty or not, with the default limits. */
  public KvStateMachine(Store store) {
    this(store, Bounds.STANDARD);
  }

  /**
   * Opens the state in this store, empty or not. The caller flushes and closes the store.
   *
   * @throws IllegalStateException if the state in the store has another format
   */
  public KvStateMachine(Store store, Bounds bounds) {
    this(store, bounds, StateSizes.STANDARD);
  }

  /** Opens a second state in a node, for which little heap is left. It gives the same results. */
  public static KvStateMachine withSmallCaches(Store store) {
    return new KvStateMachine(store, Bounds.STANDARD, StateSizes.SMALL);
  }

  /** Opens the state with these limits and sizes. */
  public KvStateMachine(Store store, Bounds bounds, StateSizes sizes) {
    this.store = store;
    this.bounds = bounds;
    hash = position.open(store);
    log = new RevisionLog(hash);
    pieces = new PieceWriter(store, sizes.pieceKeys(), () -> rules().takesAnySize());
    keyspace = new Keyspace(store, hash, log, sizes, pieces);
    epochs = new Epochs(hash);
    gaps = new RevisionGaps(position, epochs, log.recent());
    termStarts = new TermStarts(hash);
    clockFaults = new ClockFaults(hash);
    history = new RevisionHistory(store, position, epochs);
    fences = new Fences(store, hash, bounds.fences());
    protections = new Protections(hash, bounds);
    membership = new MembershipRow(hash);
    access = new Access(hash, membership::rules, () -> position.revision);
    ownership = new Ownership(store, hash, bounds, sizes, fences, membership);
    sessions = new Sessions(hash, bounds, membership::rules);
    boolean isFromEtcd = store.get(Layout.IMPORTED_KEY) != null;
    foreignLeases =
        new ForeignLeases(isFromEtcd, membership, ownership.leases(), ownership.leased());
    var guarding = new CommandExecutor.Guarding(fences, protections, access, foreignLeases);
    CommandExecutor.Versions versions = new CommandExecutor.Versions(keyspace, history, log);
    executor = new CommandExecutor(position, versions, guarding, sessions, ownership, membership);
    reads = new Reads(store, fences, executor.liveTokens(), membership::rules);
    epochs.load(store);
    gaps.load(store);
    termStarts.load(store);
    clockFaults.load(store);
    fences.load();
    importedRevision = ForeignState.revisionOf(store);
    keyspace.quotas().load(store);
    protections.load(store);
    protections.requireFences(fences);
    access.load(store);
    ownership.load(store);
    sessions.load(store);
    membership.load(store);
    pendingJump = RevisionJump.pendingIn(store);
    sweep = new Sweep(store, position, hash, epochs, pieces);
    if (position.isSweeping() && !rules().sweepsInSteps()) {
      sweep.run();
    }
    publishSweep();
  }

  @Override
  public EntryId applied() {
    return new EntryId(position.appliedIndex, position.appliedTerm);
  }

  /** The payload of the last entry that changed the membership; null if there was none. */
  public byte @Nullable [] membership() {
    byte[] payload = membership.payload();
    return payload == null ? null : payload.clone();
  }

  /** The feature level whose rules apply to the next entry. Any thread. */
  public int featureLevel() {
    return rules().level();
  }

  /** The rules that apply to the next entry. Any thread. */
  public Rules rules() {
    return membership.rules();
  }

  @Override
  public long lastHlc() {
    return position.lastHlc;
  }

  @Override
  public boolean needsWallClock() {
    return pendingJump == RevisionJump.SMALL || pendingJump == RevisionJump.LARGE;
  }

  @Override
  public boolean needsGaps() {
    return true;
  }

  /** The applying thread may ask also in the middle of a long entry. */
  public Progress progress() {
    return beforeCall != null
        ? beforeCall
        : new Progress(
            position.appliedIndex, revision(), compactedRevision(), lastHlc(), stateHash());
  }

  /** The newest revision; 1 for an empty store. */
  public long revision() {
    return position.revision;
  }

  /** The compacted revision, below which reads are refused; 0 if nothing was compacted. */
  public long compactedRevision() {
    return position.compactedRevision;
  }

  /** Whether compacted versions wait for further {@link Command.Compact} entries. Any thread. */
  public boolean isSweeping() {
    return sweptRevision != Long.MAX_VALUE;
  }

  /** Whether the compaction at this revision, which is applied, has dropped all. Any thread. */
  public boolean hasSwept(long revision) {
    return revision <= sweptRevision;
  }

  /** How many changes of keys this machine has applied since it was opened. */
  public long changesMade() {
    return keyspace.changesMade();
  }

  /** The same by their kind. */
  public KeyChanges keyChanges() {
    return keyspace.keyChanges();
  }

  /** The compacted revision with which this state came from etcd, or 0. Thread-safe. */
  public long importedRevision() {
    return importedRevision;
  }

  @Override
  public byte[] hash() {
    return stateHash();
  }

  @Override
  public byte[] recomputedHash() {
    return recomputeHash();
  }

  /** The hash of the state: 16 bytes, equal on all replicas with the same applied index. */
  public byte[] stateHash() {
    return position.seal(hash);
  }

  /**
   * The {@link #stateHash} without the configuration. It stays the same when the state starts
   * another cluster.
   */
  public byte[] contentHash() {
    return position.seal(StateSummary.contentOf(hash, membership.payload()));
  }

  /**
   * Recomputes {@link #stateHash} from every row of the store. Slow.
   *
   * @throws StateDamagedException if the tables of the store contradict each other
   */
  public byte[] recomputeHash() {
    return position.seal(new Scrub(store, position).run());
  }

  /** Whether the session exists. */
  public boolean hasSession(long id) {
    return sessions.contains(id);
  }

  /** Whether an earlier attempt with this session and sequence can have changed the state. */
  public boolean mayHaveApplied(Request.Once once) {
    return sessions.mayHaveApplied(once, store);
  }

  /** All sessions, the least recently used in log order first. */
  public List<SessionView> sessions() {
    return sessions.all();
  }

  /** Whether the session exists, and keeps an answer below this sequence. */
  public boolean keepsAnswerBelow(long session, long sequence) {
    return sessions.keepsAnswerBelow(session, sequence);
  }

  /** How much of each limit is used. Called by the applying thread, between batches. */
  public Usage usage() {
    List<Usage.Used> limits = new ArrayList<>();
    limits.add(new Usage.Used(Usage.Limit.FENCES, executor.fencesInUse(), fences.most()));
    limits.addAll(protections.usage());
    limits.add(used(Usage.Limit.SESSIONS, sessions.open()));
    limits.add(used(Usage.Limit.ANSWERS, sessions.answers()));
    limits.add(used(Usage.Limit.ANSWER_BYTES, sessions.answerBytes()));
    limits.add(used(Usage.Limit.LEASES, ownership.leases().shares()));
    limits.add(used(Usage.Limit.PLACE_BYTES, ownership.locks().bytes()));
    limits.addAll(access.usage());
    limits.add(new Usage.Used(Usage.Limit.QUOTAS, keyspace.quotas().size(), Limits.QUOTAS));
    return new Usage(List.copyOf(limits));
  }

  private static Usage.Used used(Usage.Limit limit, Shares shares) {
    return new Usage.Used(limit, shares.total(), shares.limit());
  }

  /** What each principal holds, by name. Called by the applying thread, between batches. */
  public List<Holding> holdings() {
    Shares leases = ownership.leases().shares();
    TreeSet<String> owners = new TreeSet<>(sessions.open().owners());
    owners.addAll(leases.owners());
    return owners.stream()
        .map(
            owner ->
                new Holding(
                    owner,
                    sessions.open().of(owner),
                    sessions.answers().of(owner),
                    sessions.answerBytes().of(owner),
                    leases.of(owner),
                    ownership.locks().bytes().of(owner)))
        .toList();
  }

  /** The refusal if not all of these tokens are live, otherwise null. */
  public Outcome.@Nullable Fenced refusalOf(List<Command.Guard> tokens) {
    return fences.check(tokens);
  }

  /** The identity of the cluster; a restored state has none until its first entry. Any thread. */
  public Lineage lineage() {
    return pendingJump != null ? Lineage.UNKNOWN : epochs.lineage();
  }

  /** Whether the state was restored, and its next entry gives it a new identity. Any thread. */
  public boolean awaitsEpoch() {
    return pendingJump != null;
  }

  /** Where the newest terms began, the oldest first; empty below feature level 6. Any thread. */
  public List<TermStart> termStarts() {
    return termStarts.all();
  }

  /**
   * Whether this time precedes the move from etcd, and the history still has etcd's revisions,
   * which have no times. Called by the applying thread.
   */
  public boolean isBeforeMove(long hlc) {
    return position.compactedHlc <= ForeignState.HIGHEST_REVISION
        && foreignLeases.isFromEtcd()
        && !termStarts.all().isEmpty()
        && termStarts.all().stream()
            .noneMatch(start -> start.hlc() > ForeignState.HIGHEST_REVISION && start.hlc() <= hlc);
  }

  /** The periods whose timestamps do not tell the time; none below feature level 6. */
  public ClockFaults clockFaults() {
    return clockFaults;
  }

  /**
   * Whether a revision in the history has exactly this timestamp. Called by the applying thread.
   */
  public boolean hasRevisionStamped(long hlc) {
    return !history
        .resolve(new Query.At.Hlc(hlc))
        .equals(history.resolve(new Query.At.Hlc(hlc - 1)));
  }

  /** The roles and principals after the last command. Any thread. */
  public Policy policy() {
    return access.policy();
  }

  /** A digest of the {@link #policy}, for {@link Command.ChangeAccessIf}. Any thread. */
  public long accessVersion() {
    return access.version();
  }

  /**
   * The first revision at which a caller that may watch these keys may start: without the right to
   * read them, the one since which it has had the right to watch. Called by the applying thread.
   */
  public long firstWatchedRevision(Caller caller, Interval keys) {
    return access.firstWatchedRevision(caller, keys);
  }

  /** Why the caller may not do this, or null. Called by the applying thread, between batches. */
  public Outcome.@Nullable Denied denialOf(Caller caller, List<Need> needs) {
    return executor.denialOf(caller, needs);
  }

  @Override
  public void preview(List<Entry> entries) {
    for (Entry entry : entries) {
      if (DecodedEntry.of(entry, RequestLimits.CEILING).request() instanceof Request request) {
        leasesAhead.add(request.command(), entry.id().index());
      }
    }
  }

  /**
   * Whether an entry of the {@link #preview} may change the answer to this renewal. Any entry may
   * delete the key that bars a caller from a lease. As in etcd, a key bars nobody until it is
   * applied.
   */
  public boolean mayChangeSoon(Caller caller, Collection<Long> leases) {

    return leasesAhead.concern(caller, policy())
        || leases.stream().anyMatch(lease -> leasesAhead.concern(lease, ownership.leases()))
        || foreignLeases.barsAny(leases, caller, policy());
  }

  /** The leases and locks. */
  public Ownership ownership() {
    return ownership;
  }

  /** The quotas of all prefixes after the last batch. Called by the applying thread. */
  public List<Quota> quotas() {
    return keyspace.quotas().all();
  }

  /** The state after the last batch, for another thread. Called by the applying thread. */
  public StateView view() {
    return StateView.of(store, epochs, log.recent(), counts, LiveTokens.NONE);
  }

  /**
   * Sets who gets the revision of each compaction, while a {@link #view} still has all that it will
   * drop. The applying thread calls both.
   */
  public void beforeCompaction(LongConsumer listener) {
    beforeCompaction = listener;
  }

  LongConsumer beforeCompaction() {
    return beforeCompaction;
  }

  /** The same for this query; the view knows of no other live tokens than those that it names. */
  public StateView view(Query.Scan query) {
    return query instanceof Query.Txn(var root)
        ? StateView.of(store, epochs, log.recent(), counts, executor.liveTokens().copyFor(root))
        : view();
  }

  /** The length of the newest value; 0 if the key does not exist. Called by the applying thread. */
  public int valueBytesOf(byte[] key) {
    return keyspace.find(key) instanceof Version version ? version.valueBytes() : 0;
  }

  /** Reads the state after the last batch. Called by the applying thread, between batches. */
  public Query.Answer read(Query query) {
    return read(query, () -> {});
  }

  /** The same, but a read that takes long calls the pause, which may throw to end it. */
  public Query.Answer read(Query query, Runnable pause) {
    return reads.answer(query, new KeyReader(keyspace, history, counts, Deferral.never()), pause);
  }

  /** The same for a caller that can read the pairs of a long answer from a {@link #view}. */
  public Query.Answer read(Query.Scan query, Deferral deferral, Runnable pause) {
    return reads.answer(query, new KeyReader(keyspace, history, counts, deferral), pause);
  }

  /**
   * Where a {@link #view} has the pairs that an outcome of the last {@link #apply} has left out;
   * null if it is complete. Called by the applying thread.
   */
  @SuppressWarnings("ReferenceEquality") // An earlier entry may have an equal outcome.
  public @Nullable List<PairSource> leftOutOf(Outcome outcome) {
    return outline != null && outline.outcome() == outcome ? outline.sources() : null;
  }

  /**
   * An outcome is final once the store is flushed, or the log is durable up to its entry. Stops
   * early if the changes or answers exceed the memory for one call, and before and after long work,
   * so that other entries have their answers without waiting for it.
   */
  @Override
  public List<Outcome> apply(List<Entry> entries) {
    return apply(entries, () -> {});
  }

  @Override
  public List<Outcome> apply(List<Entry> entries, Runnable meanwhile) {
    pieces.meanwhile(meanwhile);

    beforeCall = progress();
    List<Outcome> outcomes = new ArrayList<>(entries.size());
    RequestLimits sizes = RequestLimits.of(rules());
    List<DecodedEntry> decoded = DecodedEntry.allOf(entries, sizes);
    keyspace.prefetch(DecodedEntry.keysOf(decoded));
    answeredBytes = 0;
    outline = null;
    for (int i = 0; i < entries.size() && outline == null; i++) {
      if (Math.max(answeredBytes, batch.bytes() + fences.changedBytes()) >= MOST_AT_ONCE_BYTES
          || pieces.isLong()
          || (i > 0 && mayBeLong(decoded.get(i).request()))) {
        break;
      }
      Entry entry = entries.get(i);
      // Keeps M1.
      Invariant.check(
          entry.id().index() == position.appliedIndex + 1,
          "M1: entry %d follows the last one applied, %d",
          entry.id().index(),
          position.appliedIndex);
      // An earlier entry of this batch may have raised the level.
      RequestLimits now = RequestLimits.of(rules());
      outcomes.add(apply(entry, now.equals(sizes) ? decoded.get(i) : DecodedEntry.of(entry, now)));
    }
    if (!entries.isEmpty()) {
      writeOut();
    }
    beforeCall = null;
    leasesAhead.applied(position.appliedIndex);
    publishSweep();
    return outcomes;
  }

  /** Whether it may pass any number of keys. */
  private boolean mayBeLong(@Nullable Request request) {
    return request != null
        && switch (request.command()) {
          case Command.Write write ->
              !request.room().equals(Request.Room.NONE) && write.root().hasRanges();
          case Command.RevokeLease revoke -> ownership.leases().isWide(revoke.lease());
          case Command.RevokeLeases(var ids) -> ids.stream().anyMatch(ownership.leases()::isWide);
          case Command.ExpireLeases expire ->
              expire.leases().stream().anyMatch(each -> ownership.leases().isWide(each.lease()));
          case Command.EndHoldings _ -> true;
          default -> false;
        };
  }

  private void publishSweep() {
    sweptRevision = position.isSweeping() ? position.sweptRevision : Long.MAX_VALUE;
  }

  private Outcome apply(Entry entry, DecodedEntry decoded) {
    // Keeps M3.
    long after = position.lastHlc + 1;
    long hlc = Long.compareUnsigned(entry.hlc(), after) > 0 ? entry.hlc() : after;
    Invariant.check(
        Long.compareUnsigned(position.lastHlc, hlc) < 0,
        "M3: timestamps rise: after %d comes %d",
        position.lastHlc,
        hlc);
    RevisionJump jump = pendingJump;
    if (jump != null) {
      // Keeps P2: the changes of the entry are later than the restore.
      beginEpoch(jump, entry, hlc++);
    }
    Outcome outcome = NO_COMMAND;
    if (entry.kind() == EntryKind.COMMAND) {
      long compacted = position.compactedRevision;
      outcome = applyCommand(entry, decoded, hlc);
      if (position.compactedRevision > compacted) {
        beforeCompaction.accept(position.compactedRevision);
      }
    } else if (entry.kind() == EntryKind.MEMBERSHIP) {
      membership.change(entry.payload(), batch);
      if (rules().identifiesCluster()) {
        epochs.identify(hlc, batch);
      }
    } else if (entry.gapMillis().isPresent() && rules().leavesGaps()) {
      writeOut(); // The revisions of a batch follow each other.
      gaps.leaveForLeader(entry.gapMillis().getAsLong(), hlc, batch);
    }
    if (rules().recordsTermsAndClocks()) {
      termStarts.note(entry, batch);
      clockFaults.note(entry, position.lastHlc, hlc, batch);
    }
    position.lastHlc = hlc;
    position.appliedIndex = entry.id().index();
    position.appliedTerm = entry.id().term();
    if (rules().sweepsInSteps() && outcome instanceof Outcome.Compacted && decoded.isCompaction()) {
      sweep.step(batch, bounds.sweptChanges());
      epochs.joinGapsUpTo(position.sweptRevision, batch);
    } else if (position.isSweeping() && !rules().sweepsInSteps()) {
      // Write the decision first, so that an interrupted sweep is noticed and continues.
      writeOut();
      sweep.run();
    } else if (pieces.hasPieces()) {
      writeOut();
    }
    return outcome;
  }

  /**
   * The first entry after a restore. All replicas apply the same one, whenever and wherever each
   * was restored, so they agree on the next revision. Tokens and sessions of the old cluster end
   * here, because the old cluster may have issued the same ones to other clients since.
   */
  private void beginEpoch(RevisionJump jump, Entry entry, long hlc) {
    long wallMillis = entry.wallMillis().orElse(Hlc.millis(hlc));
    long first = jump.firstRevision(position, hlc, wallMillis);
    epochs.begin(new Epochs.Epoch(first, position.revision, hlc, true), batch);
    position.revision = first;
    log.recent().jumpTo(position.revision);
    fences.endAll(position.revision, hlc);
    ownership.endPlaces();
    ownership.leases().ids().restored(position.lastHlc, hlc, batch);
    sessions.closeAll();
    batch.delete(Layout.RESTORED_KEY);
    pendingJump = null;
  }

  /**
   * Sets how the state continues in another cluster; it must be the same on all replicas. The
   * {@link #stateHash} stays the same until the next entry.
   */
  public void continueIn(Continuation continuation) {
    RevisionJump jump = continuation.jumpOf(rules(), position.revision);
    pendingJump = jump;
    gaps.omitNext(continuation == Continuation.KEPT_REVISIONS, batch);
    if (jump == RevisionJump.SMALL && !rules().jumpsLittle()) {
      membership.inherit(Rules.OF_SMALL_JUMP, batch); // An older version would jump otherwise.
    }
    if (jump != null) {
      batch.put(Layout.RESTORED_KEY, jump.row());
    } else {
      batch.delete(Layout.RESTORED_KEY);
    }
    writeOut();
  }

  /** Whether a restore or a gap has skipped this revision. */
  public boolean hasSkipped(long revision) {
    return epochs.skipping(revision) != null;
  }

  /** The number of existing revisions up to this one; skipped ones do not count. Any thread. */
  public long ordinalOf(long revision) {
    return epochs.ordinalOf(revision);
  }

  /** The revision with this {@link #ordinalOf}. */
  public long revisionOf(long ordinal) {
    return epochs.revisionOf(ordinal);
  }

  /**
   * Drops the configuration, because the state moves to another cluster. The {@link #stateHash}
   * then covers only the rest.
   */
  public void forgetMembership() {
    if (membership.payload() != null) {
      membership.forget(batch);
      writeOut();
    }
  }

  private Outcome applyCommand(Entry entry, DecodedEntry decoded, long hlc) {
    Request request = decoded.request();
    if (request == null) {
      return decoded.unreadable() == null ? NO_COMMAND : decoded.unreadable();
    }
    // No leader writes this. The programs before that level cannot read it, and change nothing.
    int needed = request.featureLevel();
    if (!rules().reads(needed)) {
      return new Outcome.Invalid(
          "this command needs feature level "
              + needed
              + ", and the cluster runs at "
              + featureLevel());
    }
    if (executor.readsRows(request.command()) || foreignLeases.readsRows(request, policy())) {
      writeOut();
    }
    if (rules().leavesGaps() && gaps.isNeededBefore(request.command(), hlc)) {
      writeOut(); // The revisions of a batch follow each other.
      gaps.leaveForFirstToken(hlc, batch);
    }
    Request.Once once = request.once();
    return once == null
        ? run(request, entry.id(), hlc, Limits.ANSWER_BYTES)
        : applyOnce(once, request, entry.id(), hlc);
  }

  private Outcome run(Request request, EntryId at, long hlc, long answerBytes) {
    // An answer is not cut because others keep theirs: the client repeats the command instead.
    boolean lacksRoom =
        answerBytes < Limits.ANSWER_BYTES
            && request.answer() == Request.Answer.WHOLE
            && rules().answersNoRoom();
    AnswerBudget answer =
        lacksRoom
            ? AnswerBudget.smallOrNothing(request.room())
            : AnswerBudget.of(request, answerBytes, bounds.rules());
    Outcome outcome = executor.run(request, batch, at, hlc, answer);
    answeredBytes += answer.heldBytes();
    if (answer.deferral().isDeferred() && !(outcome instanceof Outcome.Refused)) {
      outline = new Outline(outcome, answer.deferral().sources());
    }
    if (!answer.isTooShort()) {
      return outcome;
    }
    Invariant.check(
        outcome instanceof Outcome.Refused, "a command that needs a longer answer changes nothing");
    return lacksRoom ? NO_ROOM_FOR_A_LONG_ANSWER : new Outcome.AnswerNotShort();
  }

  /** Runs a command unless its session already has the answer (Ongaro 2014, §6.3). */
  private Outcome applyOnce(Request.Once once, Request request, EntryId at, long hlc) {
    Outcome denied = executor.denialOfSession(request.caller(), once.session());
    if (denied != null) {
      return denied;
    }
    Session session = sessions.use(once.session(), at.index(), request.caller().owner());
    if (session == null) {
      return new Outcome.NoSuchSession(once.session());
    }
    sessions.acknowledge(session, once.acknowledgedBelow());
    if (once.sequence() < session.acknowledgedBelow()) {
      return session.forgotten(once.sequence());
    }
    if (session.wasRefused(once.sequence())) {
      return sessions.noRoom(session);
    }
    if (request.answer() == Request.Answer.SHORT
        && session.answerBytesOf(once.sequence()) > Limits.SMALL_ANSWER_BYTES) {
      return new Outcome.AnswerNotShort();
    }
    Outcome answer = session.answerTo(once.sequence(), store);
    if (answer != null) {
      answeredBytes += session.answerBytesOf(once.sequence());
      return answer;
    }
    long room = sessions.roomFor(session);
    if (room < 0) {
      session.refuse(once.sequence());
      return sessions.noRoom(session);
    }
    Outcome outcome = run(request, at, hlc, room);
    if (!(outcome instanceof Outcome.AnswerNotShort)) { // Then the leader proposes it again.
      sessions.remember(session, once.sequence(), OutcomeCodec.encode(outcome));
    }
    return outcome;
  }

  /** Keeps M2. */
  private void writeOut() {
    log.write(batch);
    fences.write(batch);
    keyspace.quotas().write(batch);
    protections.write(batch);
    ownership.write(batch);
    sessions.write(batch, position.appliedIndex);
    batch.put(Layout.POSITION_KEY, position.row(hash));
    pieces.write(batch);
    if (rules().allowsBlobFiles()) {
      store.allowBlobFiles();
    }
    batch = new Batch();
    keyspace.written();
  }
}
