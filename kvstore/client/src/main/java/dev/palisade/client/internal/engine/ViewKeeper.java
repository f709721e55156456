package dev.palisade.client.internal.engine;

import com.google.protobuf.ByteString;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.KeyValue;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.RangeRequest;
import dev.palisade.proto.kv.RangeResponse;
import dev.palisade.proto.kv.Result;
import dev.palisade.proto.kv.TooLargeDetail;
import dev.palisade.proto.kv.WatchEvent;
import dev.palisade.proto.kv.WatchRevision;
import dev.palisade.proto.kv.WatchStart;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a copy of a range: lists it in pages of one revision, watches it from the next revision,
 * and lists it again when the watch cannot continue.
 *
 * <p>A watch cannot tell a quiet store from a node that is silent, cut off or behind. So a
 * linearizable read asks for the store's revision every second. When the copy reaches that
 * revision, it is confirmed as of the moment at which the read began.
 *
 * <p>V1: every published state has exactly the pairs of the range at its revision. V2: it has every
 * write that was acknowledged before its confirmation. V3: it is within the limit.
 *
 * <p>Not thread-safe: everything happens on the thread of both engines.
 */
public final class ViewKeeper {
  private static final long TICK_NANOS = 250_000_000;
  private static final long PROBE_NANOS = 1_000_000_000;
  private static final long FIRST_PAUSE_NANOS = 500_000_000;
  private static final long LONGEST_PAUSE_NANOS = 30_000_000_000L;
  private static final ByteString LOWEST_KEY = ByteString.copyFrom(new byte[1]);

  /** Says which range to keep, and gets the copy. */
  public interface Owner {
    /** The linearizable read of the page after this key; of the first page for null. */
    RangeRequest pageAfter(@Nullable ByteString key);

    /** The state has changed, or has gone out of touch. */
    void published(ViewState state);

    /** A page has arrived; its pairs may be published later. */
    void listed(Result page);

    /** These changes are about to be published. */
    void watched(long cluster, WatchRevision changes);
  }

  /** The store had this revision between the start of a read and its answer. */
  private record Target(long revision, long askedNanos, long answeredNanos) {}

  private final EngineThread calls;
  private final Timers timers;
  private final WatchEngine watches;
  private final long maxBytes;
  private final long timeoutNanos;
  private final Owner owner;
  private final RangeRequest range;

  private ViewState state = ViewState.UNLOADED;
  private boolean wasInTouch;

  /** The pages so far, until their watch has started. */
  private ViewState listing = ViewState.UNLOADED;

  private @Nullable ByteString lastListed;

  /** Null until a listing is complete. */
  private @Nullable Follower follower;

  /** The only read whose answer counts. */
  private @Nullable Read reading;

  /** The oldest one that the copy has not reached. */
  private @Nullable Target target;

  private long nextReadNanos;
  private long pauseNanos;
  private boolean closed;

  /**
   * @param maxBytes the limit of {@link KeyTree#bytes}
   * @param timeoutNanos how long one read may take
   */
  public ViewKeeper(
      EngineThread calls, WatchEngine watches, long maxBytes, long timeoutNanos, Owner owner) {
    this.calls = calls;
    this.timers = calls.timers();
    this.watches = watches;
    this.maxBytes = maxBytes;
    this.timeoutNanos = timeoutNanos;
    this.owner = owner;
    range = owner.pageAfter(null);
  }

  /** Begins the first listing. Until it is closed, it tries again after every failure. */
  public void start() {
    nextReadNanos = timers.nanoTime();
    tick();
  }

  /** Its owner gets nothing more. */
  public void close() {
    closed = true;
    abandon();
  }

  private void tick() {
    if (closed) {
      return;
    }
    timers.schedule(this::tick, TICK_NANOS);
    long now = timers.nanoTime();
    if (target != null) {
      watches.askForProgress();
      watches.leaveIfStalled(target.answeredNanos);
    }
    if (reading == null && now - nextReadNanos >= 0) {
      send(follower == null ? new Page() : new Probe());
    }
    if (wasInTouch && !state.isInTouch(now)) {
      publish(state);
    }
  }

  private void send(Read read) {
    reading = read;
    nextReadNanos = read.askedNanos + PROBE_NANOS;
    calls.submit(read);
  }

  private void publish(ViewState next) {
    state = next;
    Target awaited = target;
    if (awaited != null
        && !listing.isLoaded()
        && next.revision() >= awaited.revision) { // Keeps V2.
      state = next.confirmedAt(awaited.askedNanos);
      target = null;
    }
    wasInTouch = state.isInTouch(timers.nanoTime());
    owner.published(state);
  }

  /** Lists again, after a pause that grows until a copy has lasted. The published state stays. */
  private void reload() {
    abandon();
    nextReadNanos = timers.nanoTime() + pauseNanos;
    pauseNanos = Math.min(Math.max(FIRST_PAUSE_NANOS, 2 * pauseNanos), LONGEST_PAUSE_NANOS);
  }

  private void abandon() {
    if (follower != null) {
      watches.stop(follower);
    }
    follower = null;
    reading = null;
    target = null;
    listing = ViewState.UNLOADED;
    lastListed = null;
  }

  /** Rights may return and a range may shrink, so no refusal is final. */
  private void onRefusal(Error why) {
    reload();
    if (why.getCode() != ErrorCode.COMPACTED) {
      publish(state.refusedWith(why));
    }
  }

  /** Keeps V3. */
  private boolean refuseIfTooLarge(KeyTree keys, long revision) {
    if (keys.bytes() <= maxBytes) {
      return false;
    }
    String message =
        String.format(
            Locale.ROOT,
            "the pairs take at least %,d bytes at revision %d, which exceeds the limit of %,d; delete keys, choose a narrower range, or give view() a higher maxBytes",
            keys.bytes(),
            revision,
            maxBytes);
    onRefusal(
        Error.newBuilder()
            .setCode(ErrorCode.TOO_LARGE)
            .setMessage(message)
            .setTooLarge(
                TooLargeDetail.newBuilder()
                    .setWhat("view")
                    .setActual(keys.bytes())
                    .setLimit(maxBytes))
            .build());
    return true;
  }

  /** A linearizable read. If it gets no answer, a later tick repeats it. */
  private abstract class Read extends Call {
    /** Two of the longest keys, and the rest of an operation. */
    private static final int MOST_BYTES = 8_400;

    final long askedNanos = timers.nanoTime();

    Read() {
      super(Kind.REPEATABLE, timers.nanoTime() + timeoutNanos, MOST_BYTES);
    }

    abstract void take(Result result);

    /** Returns whether its end still matters. */
    private boolean finish() {
      if (this != reading) {
        return false;
      }
      reading = null;
      return true;
    }

    @Override
    protected void answered(Result result) {
      if (finish()) {
        take(result);
      }
    }

    @Override
    protected void refused(Error error) {
      boolean isTemporary =
          error.getCode() == ErrorCode.OVERLOADED || error.getCode() == ErrorCode.DEADLINE;
      if (finish() && (!isTemporary || !state.isLoaded())) {
        onRefusal(error);
      }
    }

    @Override
    protected void timedOut(String why, @Nullable Error last) {
      String detail = last == null ? why : last.getMessage();
      String message =
          "no answer within "
              + timeoutNanos / 1_000_000
              + " ms"
              + (detail.isEmpty() ? "" : " (" + detail + ")");
      refused(Error.newBuilder().setCode(ErrorCode.DEADLINE).setMessage(message).build());
    }

    @Override
    protected void unknown(String why, @Nullable Error last) {
      timedOut(why, last);
    }

    @Override
    protected void closed() {
      close();
    }
  }

  /** Reads the next page of the listing. */
  private final class Page extends Read {
    private final long cluster = listing.cluster();

    // Keeps V1: all pages show the revision of the first.
    private final RangeRequest request =
        owner.pageAfter(lastListed).toBuilder().setAtRevision(listing.revision()).build();

    @Override
    protected void fill(Operation.Builder operation) {
      operation.setRange(request).setCluster(cluster);
    }

    @Override
    void take(Result result) {
      RangeResponse page = result.getRange();
      if (!listing.isLoaded()) {
        listing =
            new ViewState(KeyTree.EMPTY, page.getRevision(), result.getCluster(), askedNanos, null);
      } else if (result.getCluster() != cluster) {
        reload();
        return;
      }
      owner.listed(result);
      KeyTree keys = listing.keys();
      for (KeyValue pair : page.getKvsList()) {
        keys = keys.with(pair);
        lastListed = pair.getKey();
      }
      if (refuseIfTooLarge(keys, listing.revision())) {
        return;
      }
      listing = listing.at(listing.revision(), keys);
      if (page.getMore()) {
        send(new Page());
      } else {
        target = new Target(listing.revision(), listing.confirmedNanos(), timers.nanoTime());
        follower = new Follower();
        watches.start(follower);
      }
    }
  }

  /** Asks for the store's revision. It counts one key of the range, so it needs no other right. */
  private final class Probe extends Read {
    private final ViewState followed = listing.isLoaded() ? listing : state;

    @Override
    protected void fill(Operation.Builder operation) {
      ByteString key = range.getKey().isEmpty() ? LOWEST_KEY : range.getKey();
      operation.setRange(RangeRequest.newBuilder().setKey(key).setCountOnly(true));
    }

    @Override
    void take(Result result) {
      long revision = result.getRange().getRevision();
      if (result.getCluster() != followed.cluster() || revision < followed.revision()) {
        reload(); // The watch may still hang on a node of the former cluster.
      } else if (target == null) {
        pauseNanos = 0;
        target = new Target(revision, askedNanos, timers.nanoTime());
        publish(state);
      }
    }
  }

  /** Watches from the revision after the listing. It gets only whole revisions, which keeps V1. */
  private final class Follower extends WatchCall {
    private final long listedIn = listing.cluster();

    Follower() {
      super(
          WatchStart.newBuilder()
              .setKey(range.getKey())
              .setRangeEnd(range.getRangeEnd())
              .setFromRevision(listing.revision() + 1)
              .setCluster(listing.cluster())
              .setFragments(true)
              .build());
    }

    /** Beyond this, a new listing takes less memory than the changes. */
    @Override
    protected long mostRevisionBytes() {
      return maxBytes;
    }

    /** The listing is published only now, so that a caller who may not watch never gets a view. */
    @Override
    protected void started(long fromRevision) {
      if (cluster() != listedIn) {
        reload();
      } else if (listing.isLoaded()) {
        ViewState complete = listing;
        listing = ViewState.UNLOADED;
        publish(complete);
      }
    }

    @Override
    protected void received(WatchRevision changes) {
      watches.consumed(this, bytesOf(changes));
      KeyTree keys = state.keys();
      for (WatchEvent event : changes.getEventsList()) {
        keys = event.getDeleted() ? keys.without(event.getKv().getKey()) : keys.with(event.getKv());
      }
      if (!refuseIfTooLarge(keys, changes.getRevision())) {
        owner.watched(cluster(), changes);
        publish(state.at(changes.getRevision(), keys));
      }
    }

    @Override
    protected void progressed(long revision) {
      if (revision > state.revision()) {
        owner.watched(cluster(), WatchRevision.newBuilder().setRevision(revision).build());
        publish(state.at(revision, state.keys()));
      }
    }

    @Override
    protected void refused(Error why) {
      onRefusal(why);
    }

    @Override
    protected void closed() {
      close();
    }
  }
}
