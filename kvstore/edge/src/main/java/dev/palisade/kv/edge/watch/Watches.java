package dev.palisade.kv.edge.watch;

import dev.palisade.kv.access.Policy;
import dev.palisade.kv.edge.admission.Connection;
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
import dev.palisade.proto.kv.WatchEvent;
import dev.palisade.proto.kv.WatchRevision;
import dev.palisade.raft.clock.TimeSource;
import dev.palisade.raft.replica.Replica;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * All watches of a node. Those that keep up share one position: each new revision is matched with
 * their keys once. The others have a position of their own, and no queue: they read what they lack
 * from the newest revisions in memory or, together, from the store.
 *
 * <pre>
 *   STARTING ──▶ CURRENT ◀──────────────┐
 *       │           │ cannot take more   │ has everything
 *       └──▶ READY ◀┴─▶ BLOCKED ──▶ READY ──▶ READING
 * </pre>
 *
 * <p>W1: a watch in {@code current} has been sent every change up to {@code position} that it asks
 * for. W2: the changes of a revision for one watch are one item of one message. W3: a progress mark
 * names only watches in {@code current}.
 *
 * <p>Everything happens in turns that serve clients, except {@link #tick} and {@link #stop}.
 */
public final class Watches {
  private static final long PROGRESS_NANOS = 1_000_000_000;
  private static final long TOKENS_NANOS = 100_000_000;

  /** Many tokens are checked less often, so that they do not delay writes. */
  private static final long NANOS_PER_TOKEN = 100_000;

  private static final long DEADLINE_NANOS = 5_000_000_000L;

  /** Watches whose next revisions are this close together read them together. */
  private static final long SPAN_REVISIONS = 10_000;

  private final Replica<Outcome> replica;
  private final Supplier<KvStateMachine> state;
  private final AnswerDelivery answering;
  private final RangeReader reader;
  private final RefusedReads refusedReads;
  private final TimeSource time;

  /** The connection to which the reads of the store count. */
  private final Connection own;

  private final WatchLimits limits = new WatchLimits();
  private final Set<WatchStream> streams = new LinkedHashSet<>();
  private final Set<WatchStream> withNews = new LinkedHashSet<>();
  private final Set<WatchStream> awaitingProgress = new LinkedHashSet<>();
  private final PreviousKeys previousKeys = new PreviousKeys();
  private final WatchIndex current;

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

  /** The roles that allow all watches. */
  private Policy judged = Policy.OPEN;

  private boolean looking;
  private boolean reading;
  private long nextProgressNanos;
  private long nextTokensNanos;
  private volatile boolean inUse;
  private volatile boolean stopping;

  /** For observers, once a second. */
  private volatile EdgeFigures.Watching figures = limits.figures(0);

  public Watches(
      Replica<Outcome> replica,
      Supplier<KvStateMachine> state,
      AnswerDelivery answering,
      RangeReader reader,
      RefusedReads refusedReads,
      TimeSource time) {
    this.replica = replica;
    this.state = state;
    this.answering = answering;
    this.reader = reader;
    this.refusedReads = refusedReads;
    this.time = time;
    current = new WatchIndex(time.monotonicNanos());
    own =
        new Connection(time.monotonicNanos()) {
          @Override
          public void close(String why) {
            // It is not a client's: nothing waits for it.
          }
        };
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
    return WatchList.of(all(), position, most);
  }

  private List<Watch> all() {
    return streams.stream().flatMap(stream -> stream.open().values().stream()).toList();
  }

  void opened(WatchStream stream) {
    streams.add(stream);
    inUse = true;
  }

  void ended(WatchStream stream) {
    streams.remove(stream);
    withNews.remove(stream);
    awaitingProgress.remove(stream);
  }

  /** This stream gets a mark at the end of the first turn in which all its watches keep up. */
  void asksForProgress(WatchStream stream) {
    awaitingProgress.add(stream);
  }

  /** This stream has something to send at the end of the turn. */
  void hasNews(WatchStream stream) {
    withNews.add(stream);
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
    watch.moveTo(Watch.Place.ENDED);
    watch.stream().forget(watch);
    limits.remove(watch);
    previousKeys.remove(watch.interest());
  }

  private void end(Watch watch, Error why) {
    if (!watch.hasEnded()) {
      watch.sendEnd(VisibleResult.of(why, state.get().policy(), watch.stream().proof()));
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
    List<WatchStream> all = List.copyOf(streams);
    all.forEach(WatchStream::unblockAll);
    if (now - nextProgressNanos >= 0) {
      nextProgressNanos = now + PROGRESS_NANOS;
      count();
      endWithoutQuorum(now);
      all.stream().filter(WatchStream::canTake).forEach(each -> each.tellProgress(position));
    }
    serveLagging();
    flush();
  }

  private void count() {
    figures = limits.figures(current.watches().size());
  }

  /** Ends the watches that the roles do not allow. Call it after taking revisions to send. */
  private void judge() {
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
    if (!looking && !reading) {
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
      current.watches().stream()
          .filter(watch -> watch.stream().needsLeader())
          .forEach(watch -> end(watch, why));
    }
  }

  // Starts, and checks of tokens.

  private void look(boolean isDue) {
    if (looking || (starting.isEmpty() && !isDue)) {
      return;
    }
    looking = true;
    List<Watch> fresh = List.copyOf(starting);
    List<Watch> checked = isDue ? List.copyOf(guarded) : List.of();
    starting.clear();
    replica.readLocal(
        new ObserverRead(
            time.monotonicNanos() + DEADLINE_NANOS,
            () -> {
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
        place(watch);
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
                "this node was too busy to start the watch; use another node",
                Error.Outcome.REFUSED);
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

  /** Revisions up to this one are not in memory: the watches must read them. Keeps W1. */
  private void fallBehind(long newest) {
    for (Watch watch : current.watches()) {
      watch.advanceTo(position + 1);
      if (watch.next() <= newest) {
        current.remove(watch);
        addLagging(watch);
      }
    }
    position = newest;
  }

  // New revisions.

  /** There are new revisions. Called by the applying thread. */
  private void applied() {
    answering.turns().add(this::advance);
  }

  private void advance() {
    RecentRevisions from = recent;
    if (from == null) {
      return;
    }
    List<Revision> news = from.after(position);
    judge(); // Nobody sees a change that is later than the loss of the right to it.
    if (news == null) {
      fallBehind(from.newest());
    } else if (!news.isEmpty()) {
      send(news, current, Source.MEMORY);
      position = news.getLast().number();
    }
    serveLagging();
    flush();
  }

  /** Where revisions come from. */
  private enum Source {
    /** Previous versions may be missing, and tokens were not checked since. */
    MEMORY,
    STORE
  }

  /** Sends revisions to the watches that they concern. Keeps W2. */
  private void send(List<Revision> revisions, WatchIndex index, Source source) {
    for (Revision revision : revisions) {
      if (index.isEmpty()) {
        return;
      }
      for (var concerned : index.concernedBy(revision).entrySet()) {
        Interest interest = concerned.getKey().interest;
        List<Revision.Change> changes = concerned.getValue();
        WatchRevision message = null;
        for (Watch watch : List.copyOf(concerned.getKey().watches)) {
          if (revision.number() < watch.next()) {
            continue;
          }
          if (source == Source.MEMORY && mustRead(watch, changes)) {
            index.remove(watch);
            readFromStore(watch, revision.number());
          } else if (watch.canTake()) {
            message = message == null ? WireWatches.revision(revision, changes, interest) : message;
            if (interest.wantsEveryPrevious() && !isWhole(message)) {
              index.remove(watch);
              readAloneOrEnd(watch, revision.number());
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

  private static boolean mustRead(Watch watch, List<Revision.Change> changes) {
    return !watch.untilFenced().isEmpty()
        || (watch.interest().wantsPrevious()
            && changes.stream().anyMatch(Revision.Change::lacksPrevious));
  }

  private void readFromStore(Watch watch, long revision) {
    watch.advanceTo(revision);
    watch.moveTo(Watch.Place.READY);
    toRead.add(watch);
  }

  /** Whether it has every previous version, and a connection may hold it. */
  private boolean isWhole(WatchRevision message) {
    return message.getSerializedSize() <= answering.memory().shareBytes()
        && message.getEventsList().stream().noneMatch(WatchEvent::getPreviousLeftOut);
  }

  /** A watch never ends because of the keys of another. */
  private void readAloneOrEnd(Watch watch, long revision) {
    if (watch.readsAlone()) {
      end(watch, WireWatches.tooLong(revision, answering.memory().shareBytes()));
    } else {
      watch.readAlone();
      readFromStore(watch, revision);
    }
  }

  /** Puts a watch that can accept more where it belongs. */
  private void place(Watch watch) {
    if (watch.next() > position) {
      watch.moveTo(Watch.Place.CURRENT);
      current.add(watch);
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
      Watch first = ready.getFirst();
      List<Revision> kept = recent == null ? null : recent.after(first.next() - 1);
      judge();
      if (first.hasEnded()) {
        continue; // It is no longer among the others.
      }
      if (!first.canTake()) {
        ready.remove(first);
        first.stream().block(first);
      } else if (kept == null) {
        ready.remove(first);
        toRead.add(first);
      } else {
        WatchIndex index = new WatchIndex(time.monotonicNanos());
        List<Watch> group = ready.stream().filter(each -> each.next() >= first.next()).toList();
        group.forEach(index::add);
        ready.removeAll(group);
        send(kept, index, Source.MEMORY);
        arrive(index, kept.isEmpty() ? first.next() - 1 : kept.getLast().number());
      }
    }
    if (!reading && !toRead.isEmpty() && answering.memory().hasRoom(own, false)) {
      read();
    }
  }

  /** The watches that are left in this index have got everything up to this revision. */
  private void arrive(WatchIndex index, long throughRevision) {
    for (Watch watch : index.watches()) {
      if (!watch.hasEnded()) {
        watch.advanceTo(throughRevision + 1);
        place(watch);
      }
    }
  }

  private void read() {
    Watch first = toRead.getFirst();
    long from = first.next();
    List<Watch> group =
        toRead.stream()
            .filter(each -> each == first || !(first.readsAlone() || each.readsAlone()))
            .filter(each -> each.next() >= from && each.next() - from < SPAN_REVISIONS)
            .toList();
    toRead.removeAll(group);
    group.forEach(watch -> watch.moveTo(Watch.Place.READING));
    reading = true;
    WatchReading read =
        new WatchReading(
            answering, own, group, new WatchIndex(time.monotonicNanos()), this::wasRead);
    Runnable begin = () -> read.begin(state.get(), refusedReads, reader);
    replica.readLocal(new ObserverRead(time.monotonicNanos() + DEADLINE_NANOS, begin, read::end));
  }

  private void wasRead(WatchReading read) {
    reading = false;
    judge();
    ChangeReader.Part part = read.part();
    for (Watch watch : read.watches()) {
      Error refusal = read.refusalOf(watch);
      if (watch.hasEnded() || refusal != null || part == null) {
        read.index().remove(watch);
      }
      if (refusal != null) {
        end(watch, refusal);
      } else if (!watch.hasEnded() && part == null) {
        watch.stream().block(watch); // The next round tries again.
      }
    }
    if (part != null) {
      send(part.revisions(), read.index(), Source.STORE);
      arrive(read.index(), part.throughRevision());
    }
    read.release();
    turn();
  }

  private void flush() {
    awaitingProgress.removeIf(stream -> stream.answerProgress(position));
    while (!withNews.isEmpty()) {
      List<WatchStream> all = List.copyOf(withNews);
      withNews.clear();
      all.forEach(WatchStream::flush);
    }
    if (!ready.isEmpty()) {
      answering.turns().add(this::turn);
    }
  }
}
