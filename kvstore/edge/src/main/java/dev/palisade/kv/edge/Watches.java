package dev.palisade.kv.edge;

import dev.palisade.kv.access.Policy;
import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.keys.RecentRevisions;
import dev.palisade.kv.state.keys.Revision;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.OpenWatch;
import dev.palisade.proto.kv.WatchRevision;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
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
final class Watches {
  private static final long PROGRESS_NANOS = 1_000_000_000;
  private static final long TOKENS_NANOS = 100_000_000;

  /** Many tokens are checked less often, so that they do not delay writes. */
  private static final long NANOS_PER_TOKEN = 100_000;

  private static final long DEADLINE_NANOS = 5_000_000_000L;

  private final EdgeParts parts;
  private final LaggingWatches lagging;
  private final WatchLimits limits = new WatchLimits();
  private final Set<WatchStream> streams = new LinkedHashSet<>();
  private final Set<WatchStream> withNews = new LinkedHashSet<>();
  private final WatchIndex current;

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
  private long nextProgressNanos;
  private long nextTokensNanos;
  private volatile boolean inUse;
  private volatile boolean stopping;

  /** For observers, once a second. */
  private volatile EdgeFigures.Watching figures =
      new EdgeFigures.Watching(0, 0, 0, limits.keyBytes());

  Watches(EdgeParts parts) {
    this.parts = parts;
    current = new WatchIndex(parts.nowNanos());
    lagging = new LaggingWatches(parts, this);
  }

  /** How many watches there were a moment ago. Any thread. */
  EdgeFigures.Watching figures() {
    return figures;
  }

  List<OpenWatch> some(int most) {
    return WatchList.of(streams, position, most);
  }

  void opened(WatchStream stream) {
    streams.add(stream);
    inUse = true;
  }

  void ended(WatchStream stream) {
    streams.remove(stream);
    withNews.remove(stream);
  }

  /** The client of a watch that is behind accepts revisions again. */
  void unblocked(Watch watch) {
    lagging.add(watch);
  }

  /** This stream has something to send at the end of the turn. */
  void hasNews(WatchStream stream) {
    withNews.add(stream);
  }

  /** Starts a watch soon; returns why it cannot start, or null. */
  @Nullable Error start(Watch watch) {
    watch.takeOwnerFrom(parts.policy());
    Error refusal = stopping ? WireErrors.stopping() : limits.add(watch);
    if (refusal == null) {
      watch.stream().open().put(watch.id(), watch);
      starting.add(watch);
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
    lagging.remove(watch);
    guarded.remove(watch);
    watch.moveTo(Watch.Place.ENDED);
    watch.stream().forget(watch);
    limits.remove(watch);
  }

  void end(Watch watch, Error why) {
    if (!watch.hasEnded()) {
      watch.sendEnd(VisibleResult.of(why, parts.policy(), watch.stream().proof()));
      remove(watch);
    }
  }

  /** Does periodic work soon. Any thread may call it. */
  void tick() {
    if (inUse) {
      parts.ports().turns().add(this::round);
    }
  }

  /** Ends all watches, so that their clients continue at other nodes. Any thread may call it. */
  void stop() {
    stopping = true;
    if (inUse) {
      parts.ports().turns().add(() -> endAll(WireErrors.stopping()));
      parts.ports().turns().run();
    }
  }

  private void endAll(Error why) {
    for (WatchStream stream : List.copyOf(streams)) {
      List.copyOf(stream.open().values()).forEach(watch -> end(watch, why));
    }
    flush();
  }

  /** Serves what a client asked for. */
  void turn() {
    look(false);
    lagging.serve(recent);
    flush();
  }

  private void round() {
    if (streams.isEmpty()) {
      rest();
      return;
    }
    long now = parts.nowNanos();
    judge();
    boolean isReplaced = followed != null && followed != parts.state().get();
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
    lagging.serve(recent);
    flush();
  }

  private void count() {
    int open = streams.stream().mapToInt(stream -> stream.open().size()).sum();
    int behind = open - current.watches().size();
    figures = new EdgeFigures.Watching(open, behind, limits.started(), limits.keyBytes());
  }

  /** Ends the watches that the roles do not allow. Call it after taking revisions to send. */
  void judge() {
    Policy policy = parts.policy();
    if (policy != judged) {
      judged = policy;
      for (WatchStream stream : List.copyOf(streams)) {
        for (Watch watch : List.copyOf(stream.open().values())) {
          Error denial = watch.denialOf(policy);
          if (denial != null) {
            end(watch, denial);
          }
        }
      }
    }
  }

  /** Nobody watches: the state need not keep revisions in memory. */
  private void rest() {
    count();
    judged = Policy.OPEN; // Keeps no old roles in memory.
    if (!looking && !lagging.isReading()) {
      if (recent != null) {
        recent.close();
        recent = null;
        followed = null;
      }
      inUse = false;
    }
  }

  /** A node that is cut off gets no new revisions, so its watches should move to another node. */
  private void endWithoutQuorum(long nowNanos) {
    if (!parts.leadership().isKnown()) {
      Error why = parts.leadership().refusal(nowNanos);
      if (why.getCode() == ErrorCode.NO_QUORUM) {
        current.watches().forEach(watch -> end(watch, why));
      }
    }
  }

  // Starts, and checks of tokens.

  private void look(boolean isDue) {
    if (looking || (starting.isEmpty() && !isDue)) {
      return;
    }
    looking = true;
    WatchAdmission look =
        new WatchAdmission(parts, List.copyOf(starting), isDue ? List.copyOf(guarded) : List.of());
    starting.clear();
    parts
        .replica()
        .readLocal(
            new ObserverRead(
                parts.nowNanos() + DEADLINE_NANOS,
                () -> {
                  look.run(parts.state().get(), this::applied);
                  parts.ports().turns().add(() -> looked(look));
                },
                () -> parts.ports().turns().add(() -> missed(look))));
  }

  private void looked(WatchAdmission look) {
    looking = false;
    tokensCheckedAt = look.checksTokens() ? look.newest() : tokensCheckedAt;
    follow(look);
    look.refusals().forEach(this::end);
    for (Watch watch : look.starting()) {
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

  private void missed(WatchAdmission look) {
    looking = false;
    Error why =
        parts.replica().isRepairing()
            ? WireErrors.repairing()
            : WireErrors.deadline(
                "this node was too busy to start the watch; use another node",
                Error.Outcome.REFUSED);
    look.starting().forEach(watch -> end(watch, why));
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
        lagging.add(watch);
      }
    }
    position = newest;
  }

  // New revisions.

  /** There are new revisions. Called by the applying thread. */
  private void applied() {
    parts.ports().turns().add(this::advance);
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
    lagging.serve(recent);
    flush();
  }

  /** Where revisions come from. */
  enum Source {
    /** Without previous versions, and tokens were not checked since. */
    MEMORY,
    STORE
  }

  /** Sends revisions to the watches that they concern. Keeps W2. */
  void send(List<Revision> revisions, WatchIndex index, Source source) {
    for (Revision revision : revisions) {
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
            watch.advanceTo(revision.number());
            lagging.addToRead(watch);
          } else if (watch.canTake()) {
            message = message == null ? WireWatches.revision(revision, changes, interest) : message;
            watch.send(watch.visiblePartOf(message, parts.policy()));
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
            && changes.stream().anyMatch(Revision.Change::replaces));
  }

  /** Puts a watch that can accept more where it belongs. */
  void place(Watch watch) {
    if (watch.next() > position) {
      watch.moveTo(Watch.Place.CURRENT);
      current.add(watch);
    } else {
      lagging.add(watch);
    }
  }

  void flush() {
    while (!withNews.isEmpty()) {
      List<WatchStream> all = List.copyOf(withNews);
      withNews.clear();
      all.forEach(WatchStream::flush);
    }
    if (lagging.hasReady()) {
      parts.ports().turns().add(this::turn);
    }
  }
}
