package dev.palisade.kv.edge.watch;

import dev.palisade.kv.access.Caller;
import dev.palisade.kv.access.Interval;
import dev.palisade.kv.access.Policy;
import dev.palisade.kv.edge.call.IdentityCheck;
import dev.palisade.kv.edge.wire.WireErrors;
import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.auth.Authorizer;
import dev.palisade.kv.state.auth.Needs;
import dev.palisade.kv.state.command.Command.Guard;
import dev.palisade.kv.state.command.Outcome.Denied;
import dev.palisade.proto.kv.CarriedToken;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.WatchItem;
import dev.palisade.proto.kv.WatchRevision;
import dev.palisade.proto.kv.WatchStart;
import dev.palisade.proto.kv.WatchStarted;
import dev.palisade.raft.Invariant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One watch: what it asks for, and which revision comes next. It has no queue: what it cannot take
 * now is read again later. Used in turns that serve clients only.
 */
final class Watch {
  /** Where a watch is; see {@link Watches}. */
  enum Place {
    /** It waits for its start. */
    STARTING,
    /** It has everything that this node has applied. */
    CURRENT,
    /** It lacks revisions and can take them. */
    READY,
    /** It lacks revisions that are being read for it. */
    READING,
    /** It lacks revisions, but its client takes none at the moment. */
    BLOCKED,
    ENDED
  }

  private final long id;
  private WatchStart start;
  private final WatchStream stream;
  private final Interest interest;
  private final List<Guard> untilFenced;
  private final boolean isLimited;
  private final boolean takesFragments;
  private long windowBytes;
  private Place place = Place.STARTING;
  private String owner = "";

  /** Everything before this revision was sent, or is not asked for; 0 before the start. */
  private long next;

  /** The client knows that it has everything up to this revision. */
  private long told;

  /** For how long it has been blocked while its client read nothing. */
  private int stalledSeconds;

  /** Its place within the next revision, if that is wide and was surveyed. */
  private PieceReading.@Nullable Cursor cursor;

  Watch(WatchStart start, Interest interest, List<Guard> untilFenced, WatchStream stream) {
    this.id = start.getWatch();
    this.start = IdentityCheck.carriedBy(start);
    this.stream = stream;
    this.interest = interest;
    this.untilFenced = List.copyOf(untilFenced);
    this.takesFragments = start.getFragments();
    this.next = start.getFromRevision();
    this.windowBytes = start.getWindowBytes();
    this.isLimited = windowBytes > 0;
  }

  /** The principal in whose share it counts; empty for a caller that is none. */
  String owner() {
    return owner;
  }

  /** Call it before the watch is counted. */
  void takeOwnerFrom(Policy policy) {
    owner = policy.callerOf(stream.proof()).owner();
  }

  long id() {
    return id;
  }

  /** Its first revision and its tokens, with the clusters that they come from; until it starts. */
  WatchStart start() {
    return start;
  }

  WatchStream stream() {
    return stream;
  }

  Interest interest() {
    return interest;
  }

  /** It ends when one of these tokens does. */
  List<Guard> untilFenced() {
    return untilFenced;
  }

  /** Why its client may not have it under these roles; null if it may. */
  @Nullable Error denialOf(Policy policy) {
    if (!policy.isEnforced()) {
      return null;
    }
    Denied denied =
        Authorizer.judge(
            policy,
            policy.callerOf(stream.proof()),
            Needs.ofWatch(interest.range(), interest.wantsPrevious(), untilFenced));
    return denied == null ? null : WireErrors.namingCaller(WireErrors.of(denied), stream.proof());
  }

  /** Why its client, which may have it, may not start so far in the past; null if it may. */
  @Nullable Error denialOfStart(KvStateMachine machine) {
    if (next == 0) {
      return null;
    }
    Caller caller = machine.policy().callerOf(stream.proof());
    Interval keys = new Interval(interest.range().from(), interest.range().toExclusive());
    long first = machine.firstWatchedRevision(caller, keys);
    return next >= first
        ? null
        : WireErrors.of(
            new Denied(
                Denied.Reason.NOT_ALLOWED,
                "principal '%s' may watch these keys from revision %d on, not from %d; earlier changes need the verb read"
                    .formatted(caller.owner(), first, next)));
  }

  /** The revision without the tokens of fences that its client may not see. */
  WatchRevision visiblePartOf(WatchRevision revision, Policy policy) {
    if (!policy.isEnforced() || revision.getTokensCount() == 0) {
      return revision;
    }
    Caller caller = policy.callerOf(stream.proof());
    WatchRevision.Builder visible = revision.toBuilder().clearTokens();
    for (CarriedToken token : revision.getTokensList()) {
      Guard guard = new Guard(token.getFence(), token.getToken());
      if (Authorizer.judge(policy, caller, Needs.ofTokens(List.of(guard))) == null) {
        visible.addTokens(token);
      }
    }
    return visible.build();
  }

  Place place() {
    return place;
  }

  void moveTo(Place now) {
    stream.moved(place, now);
    place = now;
    stalledSeconds = 0;
  }

  boolean hasEnded() {
    return place == Place.ENDED;
  }

  long next() {
    return next;
  }

  /** Everything before this revision was considered. */
  void advanceTo(long revision) {
    next = Math.max(next, revision);
  }

  boolean takesFragments() {
    return takesFragments;
  }

  /** That of its next revision. */
  EventEncoding encoding() {
    return stream.encodingOf(this);
  }

  /** Its next revision is wide, and has these changes for it. */
  void begin(Extent extent) {
    cursor = new PieceReading.Cursor(extent, extent.from());
  }

  boolean hasCursor() {
    return cursor != null;
  }

  PieceReading.Cursor cursor() {
    return Objects.requireNonNull(cursor);
  }

  /** Whether its client takes changes now. */
  boolean canTake() {
    return hasWindow() && stream.canTake(this);
  }

  /** Whether its client has granted more than it was sent. */
  boolean hasWindow() {
    return !isLimited || windowBytes > 0;
  }

  /** The client accepts this many more bytes. */
  void grant(long bytes) {
    windowBytes += bytes;
    stalledSeconds = 0;
  }

  /** A second has passed; returns whether it lacks revisions that its client is likely to take. */
  boolean catchesUp(boolean hasClientRead) {
    stalledSeconds = place == Place.BLOCKED && !hasClientRead ? stalledSeconds + 1 : 0;
    return place != Place.CURRENT && stalledSeconds <= HeldHistory.PATIENCE_SECONDS;
  }

  void started(long fromRevision) {
    start = WatchStart.getDefaultInstance();
    next = fromRevision;
    told = fromRevision - 1;
    WatchStarted started = WatchStarted.newBuilder().setFromRevision(fromRevision).build();
    stream.notice(item().setStarted(started).build());
  }

  /** Sends all changes of a revision at once. */
  void send(WatchRevision revision) {
    complete(revision, revision.getSerializedSize());
    stream.add(item().setRevision(revision).build());
  }

  /**
   * Sends the changes at its cursor. The window shrinks only with the last ones, because the client
   * can consume none before.
   *
   * @param rest null if these are the last
   */
  void sendPiece(WatchRevision piece, PieceReading.@Nullable Cursor rest) {
    Extent extent = cursor().extent();
    boolean isFirst = cursor().sub() == extent.from();
    cursor = rest;
    if (isFirst && rest == null) {
      send(piece);
      return;
    }
    if (isFirst) {
      stream.beginFragments(this, extent.bytesIn(encoding()));
    }
    if (rest == null) {
      int headBytes = piece.toBuilder().clearEvents().build().getSerializedSize();
      complete(piece, headBytes + extent.bytesIn(EventEncoding.NATIVE));
    }
    stream.sendFragment(item().setRevision(piece).build());
  }

  private void complete(WatchRevision revision, long bytes) {
    Invariant.check(
        revision.getRevision() >= next,
        "a watch gets each revision once: %d after all before %d",
        revision.getRevision(),
        next);
    next = revision.getRevision() + 1;
    told = revision.getRevision();
    windowBytes -= bytes;
  }

  /** Whether it was sent everything up to the shared position, and nothing later. */
  boolean isAt(long position) {
    return place == Place.CURRENT && next <= position + 1;
  }

  /** Whether its client does not know yet that it has everything up to this revision. */
  boolean mustTell(long revision) {
    return isAt(revision) && told < revision;
  }

  void told(long revision) {
    told = revision;
  }

  private WatchItem.Builder item() {
    return WatchItem.newBuilder().setWatch(id);
  }
}
