package dev.palisade.kv.edge.watch;

import dev.palisade.kv.access.Policy;
import dev.palisade.kv.edge.admission.ClientLimits;
import dev.palisade.kv.edge.admission.Connection;
import dev.palisade.kv.edge.admission.Space;
import dev.palisade.kv.edge.call.AnswerDelivery;
import dev.palisade.kv.edge.call.VisibleResult;
import dev.palisade.kv.edge.node.ObserverRead;
import dev.palisade.kv.edge.observe.EdgeFigures;
import dev.palisade.kv.edge.read.RangeReader;
import dev.palisade.kv.edge.read.RefusedReads;
import dev.palisade.kv.edge.wire.WireErrors;
import dev.palisade.kv.state.ChangeReader;
import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.keys.RecentRevisions;
import dev.palisade.kv.state.keys.Revision;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.OpenWatch;
import dev.palisade.proto.kv.WatchRevision;
import dev.palisade.raft.clock.TimeSource;
import dev.palisade.raft.replica.Replica;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * All watches of a node. Those that keep up share one position: each new revision is matched with
 * their keys once, even if it must be read from the store. The others have a position of their own,
 * and no queue: they read what they lack from the newest revisions in memory or, together, from the
 * store. The {@link HeldHistory} keeps what a compaction drops meanwhile.
 *
 * <pre>
 *   STARTING ──▶ CURRENT ◀──────────────┐
 *       │           │ cannot take more   │ has everything
 *       └──▶ READY ◀┴─▶ BLOCKED ──▶ READY ──▶ READING
 * </pre>
 *
 * <p>W1: a watch in {@code current} has been sent every change up to {@code position} that it asks
 * for. W2: the changes of a revision for one watch are one item, or fragments in a row from {@link
 * WideRevisions}. W3: a progress mark names only watches in {@code current}.
 *
 * <p>Everything happens in turns that serve clients, except {@link #tick} and {@link #stop}.
 */
public final class Watches {
  private static final long PROGRESS_NANOS = 1_000_000_000;
  private static final long TOKENS_NANOS = 100_000_000;

  /** Many tokens are checked less often, so that they do not delay writes. */
  private static final long NANOS_PER_TOKEN = 100_000;

  /** Many watches get their progress marks less often, for the same reason. */
  private static final long NANOS_PER_MARK = 100_000;

  /** Watches whose next revisions are this close together read them together. */
  private static final long SPAN_REVISIONS = 10_000;

  private final Replica<Outcome> replica;
  private final Supplier<KvStateMachine> state;
  private final AnswerDelivery answering;

  private final RefusedReads refusedReads;
  private final TimeSource time;
  private final WatchList listed;

  private final WatchSizes sizes;
  private final HeldHistory held;
  private final StoreReads reads;
  private final WideRevisions wide;
  private final WatchLimits limits;
  private final Set<WatchStream> streams = new LinkedHashSet<>();
  private final SequencedSet<WatchStream> withNews = new LinkedHashSet<>();
  private final SequencedSet<WatchStream> unsettled = new LinkedHashSet<>();
  private final Set<WatchStream> wantingProgress = new LinkedHashSet<>();
  private final Set<WatchStream> awaitingProgress = new LinkedHashSet<>();
  private final PreviousKeys previousKeys;
  private final WatchIndex current;

  /** Reads what follows the position, for the watches that were current when it began. */
  private StoreReads.@Nullable Read sharedRead;

  /** Those that have become current since then. */
  private final SequencedSet<Watch> latecomers = new LinkedHashSet<>();

  /** Those that are behind and can accept more revisions. */
  private final SequencedSet<Watch> ready = new LinkedHashSet<>();

  /** The same, if their next revision is only in the store, or not completely in memory. */
  private final SequencedSet<Watch> toRead = new LinkedHashSet<>();

  /** Watches that end with a token. */
  private final Set<Watch> guarded = new LinkedHashSet<>();

  private final Set<Watch> starting = new LinkedHashSet<>();
  private @Nullable KvStateMachine followed;
  private @Nullable RecentRevisions recent;
  private long position;
  private long tokensCheckedAt;
  private long reservedBytes;

  /** The roles that allow all watches. */
  private Policy judged = Policy.OPEN;

  /** The position when the last look began. A watch that starts from now on starts later. */
  private long positionAtLook;

  private boolean looking;
  private boolean reading;
  private long nextCountNanos;
  private long nextProgressNanos;
  private long nextTokensNanos;
  private volatile boolean inUse;
  private volatile boolean stopping;

  /** For observers, once a second. */
  private volatile EdgeFigures.Watching figures;

  public Watches(
      Replica<Outcome> replica,
      Supplier<KvStateMachine> state,
      AnswerDelivery answering,
      RangeReader reader,
      RefusedReads refusedReads,
      Space space,
      TimeSource time,
      ClientLimits most) {
    this.replica = replica;
    this.state = state;
    this.answering = answering;

    this.refusedReads = refusedReads;
    this.time = time;
    listed = new WatchList(revision -> state.get().ordinalOf(revision));
    current = new WatchIndex(time.monotonicNanos());
    previousKeys = new PreviousKeys(time.monotonicNanos());
    limits = new WatchLimits(most.watches());
    figures = limits.figures(0);
    sizes = new WatchSizes(most.longAnswers().pieceBytes());
    held = new HeldHistory(state, () -> space.level() != Space.Level.ENOUGH, time);
    reads = new StoreReads(replica, state, held, reader, answering.turns(), time);
    wide = new WideRevisions(this, reads, refusedReads, sizes, time::monotonicNanos);
  }

  /** How many watches there were a moment ago. Any thread. */
  public EdgeFigures.Watching figures() {
    return figures;
  }

  /** Whether a client has a stream of watches. Any thread. */
  public boolean isInUse() {
    return inUse;
  }

  public List<OpenWatch> some(int most) {
    return listed.of(streams, position, most);
  }

  /** The watches that lack the most revisions, and those that have lately ended so. */
  public List<OpenWatch> lagging() {
    return listed.lagging(streams, position, time.monotonicNanos());
  }

  /** This stream is about to end, with the watches that it still has. */
  void ends(WatchStream stream) {
    listed.ends(stream, position, time.monotonicNanos());
  }

  /** Counts a message, which begins with changes for this watch, as load of its client. */
  void charge(Watch watch, long bytes) {
    answering.load().add(time.monotonicNanos(), bytes, 0, () -> listed.asCall(watch));
  }

  private List<Watch> all() {
    return streams.stream().flatMap(stream -> stream.open().values().stream()).toList();
  }

  /** The watches that keep up have everything up to this revision. */
  long position() {
    return position;
  }

  long nowNanos() {
    return time.monotonicNanos();
  }

  /** The most that a stream whose client reads quickly gets in one turn now. */
  long burstBytes() {
    return Math.min(sizes.stepBytes(), answering.memory().spareBytes());
  }

  Policy policy() {
    return state.get().policy();
  }

  void opened(WatchStream stream) {
    if (stream.wantsProgress()) {
      wantingProgress.add(stream);
    }
    streams.add(stream);
    inUse = true;
  }

  void ended(WatchStream stream) {
    streams.remove(stream);
    withNews.remove(stream);
    awaitingProgress.remove(stream);
    unsettled.remove(stream);
    wantingProgress.remove(stream);
  }

  /** This stream waits for its client or for memory; the next round looks at it again. */
  void unsettled(WatchStream stream) {
    unsettled.add(stream);
  }

  /** This stream gets a mark at the end of the first turn in which all its watches keep up. */
  void asksForProgress(WatchStream stream) {
    awaitingProgress.add(stream);
  }

  /** This stream has something to send at the end of the turn. */
  void hasNews(WatchStream stream) {
    withNews.add(stream);
  }

  /**
   * Reserves room for a piece of a long message. A client that leaves it unread then loses only its
   * stream, not its connection. That takes longer, so such pieces together get only one share.
   */
  boolean reserve(Connection connection, long bytes) {
    boolean fits = reservedBytes + bytes <= answering.memory().shareBytes();
    if (fits) {
      reservedBytes += bytes;
      answering.memory().reserveAnyway(connection, bytes);
    }
    return fits;
  }

  void unreserve(Connection connection, long bytes) {
    reservedBytes -= bytes;
    answering.memory().unreserve(connection, bytes);
  }

  /** Starts a watch soon; returns why it cannot start, or null. */
  @Nullable Error start(Watch watch) {
    watch.takeOwnerFrom(state.get().policy());
    Error refusal = stopping ? WireErrors.stopping() : limits.add(watch);
    if (refusal == null) {
      watch.stream().open().put(watch.id(), watch);
      starting.add(watch);
      previousKeys.add(watch.interest());
    }
    return refusal;
  }

  /** Ends a watch without a message to the client. */
  void remove(Watch watch) {
    if (watch.hasEnded()) {
      return;
    }
    current.remove(watch);
    starting.remove(watch);
    ready.remove(watch);
    toRead.remove(watch);
    guarded.remove(watch);
    latecomers.remove(watch);
    wide.remove(watch);
    watch.moveTo(Watch.Place.ENDED);
    watch.stream().forget(watch);
    limits.remove(watch);
    previousKeys.remove(watch.interest());
  }

  void end(Watch watch, Error why) {
    if (!watch.hasEnded()) {
      WatchStream stream = watch.stream();
      stream.sendEnd(watch, VisibleResult.of(why, policy(), stream.proof()));
      remove(watch);
    }
  }

  /** Does periodic work soon. Any thread may call it. */
  public void tick() {
    if (inUse) {
      answering.turns().add(this::round);
    }
  }

  /** Ends all watches, so that their clients continue at other nodes. Any thread may call it. */
  public void stop() {
    stopping = true;
    if (inUse) {
      answering.turns().add(() -> endAll(WireErrors.stopping()));
      answering.turns().run();
    }
  }

  private void endAll(Error why) {
    all().forEach(watch -> end(watch, why));
    flush();
  }

  /** Serves what a client asked for. */
  void turn() {
    look(false);
    serveLagging();
    flush();
  }

  private void round() {
    reads.retry();
    if (streams.isEmpty()) {
      rest();
      return;
    }
    long now = time.monotonicNanos();
    judge();
    previousKeys.tell(recent);
    boolean isReplaced = followed != null && followed != state.get();
    boolean checksTokens =
        !guarded.isEmpty() && position > tokensCheckedAt && now - nextTokensNanos >= 0;
    if (checksTokens) {
      nextTokensNanos = now + Math.max(TOKENS_NANOS, guarded.size() * NANOS_PER_TOKEN);
    }
    look(isReplaced || checksTokens);
    for (int left = unsettled.size(); left > 0 && !unsettled.isEmpty(); left--) {
      unsettled.removeFirst().settle();
    }
    if (now - nextCountNanos >= 0) {
      nextCountNanos = now + PROGRESS_NANOS;
      count();
      endWithoutQuorum(now);
      releaseHistory(firstNeededByLagging(), now);
    } else if (current.size() == limits.open()) {
      releaseHistory(Long.MAX_VALUE, now);
    }
    if (now - nextProgressNanos >= 0) {
      tellProgress(now);
    }
    serveLagging();
    flush();
  }

  /** Call it once a second. */
  private long firstNeededByLagging() {
    long lost = held.lostRevision();
    long first = Long.MAX_VALUE;
    for (WatchStream stream : streams) {
      first = Math.min(first, stream.firstNeededAfter(lost));
    }
    return first;
  }

  private void releaseHistory(long neededByLagging, long nowNanos) {
    held.release((looking ? positionAtLook : position) + 1, neededByLagging, nowNanos);
  }

  private void count() {
    figures = limits.figures(current.size());
  }

  private void tellProgress(long nowNanos) {
    long marks = 0;
    for (WatchStream stream : List.copyOf(wantingProgress)) {
      stream.tellProgress(position);
      marks += stream.open().size();
    }
    nextProgressNanos = nowNanos + Math.max(PROGRESS_NANOS, marks * NANOS_PER_MARK);
  }

  /** Ends the watches that the roles do not allow. Call it after taking revisions to send. */
  void judge() {
    Policy policy = state.get().policy();
    if (policy != judged) {
      judged = policy;
      for (Watch watch : all()) {
        Error denial = watch.denialOf(policy);
        if (denial != null) {
          end(watch, denial);
        }
      }
    }
  }

  /** Nobody watches: the state need not keep revisions in memory. */
  private void rest() {
    count();
    judged = Policy.OPEN; // Keeps no old roles in memory.
    held.close();
    if (!looking && reads.isIdle()) {
      if (recent != null) {
        recent.close();
        recent = null;
        followed = null;
        previousKeys.tell(null);
      }
      inUse = false;
    }
  }

  /** A node that is cut off gets no new revisions, so watches that need a leader move elsewhere. */
  private void endWithoutQuorum(long nowNanos) {
    if (answering.leadership().lacksQuorum(nowNanos)) {
      Error why = answering.leadership().refusal(nowNanos);
      long withoutNanos = nowNanos - answering.leadership().view().sinceNanos();
      streams.stream()
          .filter(stream -> stream.needsLeader(withoutNanos))
          .flatMap(stream -> stream.open().values().stream())
          .filter(watch -> watch.place() == Watch.Place.CURRENT)
          .toList()
          .forEach(watch -> end(watch, why));
    }
  }

  // Starts, and checks of tokens.

  private void look(boolean isDue) {
    if (looking || (starting.isEmpty() && !isDue)) {
      return;
    }
    looking = true;
    positionAtLook = position;
    List<Watch> fresh = List.copyOf(starting);
    List<Watch> checked = isDue ? List.copyOf(guarded) : List.of();
    starting.clear();
    replica.readLocal(
        new ObserverRead(
            time.monotonicNanos() + StoreReads.DEADLINE_NANOS,
            () -> {
              held.open();
              WatchAdmission look =
                  WatchAdmission.of(state.get(), refusedReads, fresh, checked, this::applied);
              answering.turns().add(() -> looked(look, fresh, !checked.isEmpty()));
            },
            () -> answering.turns().add(() -> missed(fresh))));
  }

  private void looked(WatchAdmission look, List<Watch> fresh, boolean hasCheckedTokens) {
    looking = false;
    tokensCheckedAt = hasCheckedTokens ? look.newest() : tokensCheckedAt;
    follow(look);
    look.refusals().forEach(this::end);
    previousKeys.tell(recent);
    for (Watch watch : fresh) {
      if (!watch.hasEnded()) {
        watch.started(watch.next() == 0 ? look.newest() + 1 : watch.next());
        if (!watch.untilFenced().isEmpty()) {
          guarded.add(watch);
        }
        place(watch, watch.next());
      }
    }
    turn();
  }

  private void missed(List<Watch> fresh) {
    looking = false;
    Error why =
        replica.isRepairing()
            ? WireErrors.repairing()
            : WireErrors.deadline(
                "this node cannot start the watch yet; use another node", Error.Outcome.REFUSED);
    fresh.forEach(watch -> end(watch, why));
    flush();
  }

  /** Gets new revisions from this state; a snapshot may have replaced the one before. */
  private void follow(WatchAdmission look) {
    followed = look.followed();
    if (look.recent() == recent) {
      return;
    }
    if (recent != null) {
      recent.close();
    }
    recent = look.recent();
    fallBehind(look.newest());
  }

  /** Each watch must find out for itself whether it can go on to this revision. Keeps W1. */
  private void fallBehind(long newest) {
    sharedRead = null;
    latecomers.clear();
    current.watches().forEach(watch -> leaveBehind(watch, newest));
    position = newest;
  }

  /** The position moves to this revision without this current watch. */
  private void leaveBehind(Watch watch, long revision) {
    watch.advanceTo(position + 1);
    if (watch.next() <= revision) {
      current.remove(watch);
      addLagging(watch);
    }
  }

  // New revisions.

  /** There are new revisions. Called by the applying thread. */
  private void applied() {
    answering.turns().add(this::advance);
  }

  private void advance() {
    RecentRevisions from = recent;
    if (from == null || sharedRead != null) {
      return;
    }
    List<Revision> news = from.after(position);
    judge(); // Nobody sees a change that is later than the loss of the right to it.
    if (news == null && current.isEmpty()) {
      position = from.newest();
    } else if (news == null) {
      readShared(from.newest());
    } else if (!news.isEmpty()) {
      send(news, current, Source.UNCHECKED);
      position = news.getLast().number();
    }
    serveLagging();
    flush();
  }

  /** Reads revisions that are not in memory. The watches that they do not concern cost nothing. */
  private void readShared(long newest) {
    WatchReading read = new WatchReading(position + 1, current, List.of(), refusedReads, sizes);
    share(
        read,
        () -> {
          if (read.hasGap()) {
            fallBehind(newest);
            return;
          }
          ChangeReader.Part part = read.part();
          leaveLatecomers(part.throughRevision());
          send(part.revisions(), current, Source.UNCHECKED);
          position = part.throughRevision();
          if (part.wideRevision() != 0) {
            passWide(part.wideRevision());
          }
        });
  }

  /** Reads only the keys of a wide revision, so the watches that it does not concern go on soon. */
  private void passWide(long revision) {
    RevisionSurvey survey = new RevisionSurvey(revision, current, List.of(), sizes);
    share(
        survey,
        () -> {
          if (survey.compaction() != null) {
            fallBehind(revision);
            return;
          }
          leaveLatecomers(revision);
          for (WatchIndex.Group group : survey.extents().keySet()) {
            divert(group.watches(), current, revision);
          }
          position = revision;
        });
  }

  private void share(StoreReads.Read read, Runnable then) {
    sharedRead = read;
    reads.add(
        read,
        () -> {
          if (sharedRead == read) {
            sharedRead = null;
            judge();
            then.run();
          }
          advance();
          turn();
        });
  }

  /** Nothing was read for them. Keeps W1. */
  private void leaveLatecomers(long revision) {
    while (!latecomers.isEmpty()) {
      leaveBehind(latecomers.removeFirst(), revision);
    }
  }

  /** Those of these watches that lack a wide revision leave their index to get it. */
  private void divert(List<Watch> watches, WatchIndex index, long revision) {
    for (Watch watch : watches) {
      if (watch.next() <= revision) {
        index.remove(watch);
        wide.add(watch, revision);
      }
    }
  }

  /** Where revisions come from. */
  private enum Source {
    /** The memory or a shared read: previous versions may be missing, and tokens may have ended. */
    UNCHECKED,
    /** A read for exactly these watches. */
    CHECKED
  }

  /** Sends revisions to the watches that they concern. Keeps W2. */
  private void send(List<Revision> revisions, WatchIndex index, Source source) {
    for (Revision revision : revisions) {
      if (index.isEmpty()) {
        return;
      }
      for (var concerned : index.concernedBy(revision).entrySet()) {
        Interest interest = concerned.getKey().interest;
        WatchIndex.Span span = concerned.getValue();
        List<Revision.Change> changes =
            interest.select(revision.changes().subList(span.from(), span.toExclusive()));
        boolean lacksPrevious =
            interest.wantsPrevious() && changes.stream().anyMatch(Revision.Change::lacksPrevious);
        WatchRevision message = null;
        for (Watch watch : concerned.getKey().watches()) {
          if (revision.number() < watch.next()) {
            continue;
          }
          if (source == Source.UNCHECKED && (lacksPrevious || !watch.untilFenced().isEmpty())) {
            index.remove(watch);
            readFromStore(watch, revision.number());
          } else if (watch.canTake()) {
            message = message == null ? WireWatches.revision(revision, changes, interest) : message;
            if (!sizes.isShort(changes.size(), message.getSerializedSize())) {
              index.remove(watch);
              wide.add(watch, revision.number());
              continue;
            }
            watch.send(watch.visiblePartOf(message, state.get().policy()));
          } else {
            index.remove(watch);
            watch.advanceTo(revision.number());
            watch.stream().block(watch);
          }
        }
      }
    }
  }

  private void readFromStore(Watch watch, long revision) {
    watch.advanceTo(revision);
    watch.moveTo(Watch.Place.READY);
    toRead.add(watch);
  }

  /** Puts a watch that has everything before this revision where it belongs. */
  void place(Watch watch, long revision) {
    watch.advanceTo(revision);
    if (watch.next() > position && !watch.hasCursor()) {
      watch.moveTo(Watch.Place.CURRENT);
      current.add(watch);
      if (sharedRead != null) {
        latecomers.add(watch);
      }
    } else {
      addLagging(watch);
    }
  }

  // Watches that are behind: they get revisions from memory or, a group at a time, from the store.

  /** This watch is behind, and its client accepts revisions. */
  void addLagging(Watch watch) {
    watch.moveTo(Watch.Place.READY);
    ready.add(watch);
  }

  /** Sends what is in memory, and begins to read the rest. */
  private void serveLagging() {
    while (!ready.isEmpty()) {
      long keptAfter = recent == null ? Long.MAX_VALUE : recent.completeAfter();
      List<Watch> group = new ArrayList<>();
      while (!ready.isEmpty()) {
        Watch watch = ready.removeFirst();
        if (!watch.canTake()) {
          watch.stream().block(watch);
        } else if (watch.hasCursor()) {
          wide.add(watch, watch.next());
        } else if (watch.next() <= keptAfter) {
          toRead.add(watch);
        } else {
          group.add(watch);
        }
      }
      group.stream().mapToLong(Watch::next).min().ifPresent(from -> sendKept(group, from));
    }
    if (!reading && !toRead.isEmpty()) {
      read();
    }
    wide.proceed();
  }

  private void sendKept(List<Watch> group, long fromRevision) {
    List<Revision> kept = recent == null ? null : recent.after(fromRevision - 1);
    judge();
    group.removeIf(Watch::hasEnded);
    if (kept == null) {
      toRead.addAll(group);
      return;
    }
    WatchIndex index = new WatchIndex(time.monotonicNanos());
    group.forEach(index::add);
    send(kept, index, Source.UNCHECKED);
    arrive(index, kept.isEmpty() ? fromRevision - 1 : kept.getLast().number());
  }

  /** The watches that are left in this index have got everything up to this revision. */
  private void arrive(WatchIndex index, long throughRevision) {
    for (Watch watch : index.watches()) {
      if (!watch.hasEnded()) {
        place(watch, throughRevision + 1);
      }
    }
  }

  private void read() {
    long from = toRead.getFirst().next();
    List<Watch> group =
        toRead.stream()
            .filter(each -> each.next() >= from && each.next() - from < SPAN_REVISIONS)
            .toList();
    WatchIndex index = new WatchIndex(time.monotonicNanos());
    for (Watch watch : group) {
      toRead.remove(watch);
      watch.moveTo(Watch.Place.READING);
      index.add(watch);
    }
    reading = true;
    WatchReading read = new WatchReading(from, index, group, refusedReads, sizes);
    reads.add(read, () -> wasRead(read, index));
  }

  private void wasRead(WatchReading read, WatchIndex index) {
    reading = false;
    judge();
    for (Watch watch : index.watches()) {
      Error refusal = read.refusalOf(watch);
      if (refusal != null) {
        end(watch, refusal);
      }
      if (watch.hasEnded()) {
        index.remove(watch);
      }
    }
    ChangeReader.Part part = read.part();
    send(part.revisions(), index, Source.CHECKED);
    if (part.throughRevision() < position) {
      index.watches().forEach(watch -> watch.stream().cutShort());
    }
    if (part.wideRevision() != 0) {
      divert(index.watches(), index, part.wideRevision());
    }
    arrive(index, part.throughRevision());
    turn();
  }

  private void flush() {
    if (sharedRead == null) {
      awaitingProgress.removeIf(stream -> stream.answerProgress(position));
    }
    while (!withNews.isEmpty()) {
      withNews.removeFirst().flush();
    }
    if (!ready.isEmpty()) {
      answering.turns().add(this::turn);
    }
  }
}
