package dev.palisade.sim.client;

import com.google.protobuf.ByteString;
import dev.palisade.client.internal.engine.WatchCall;
import dev.palisade.client.internal.engine.WatchEngine;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.WatchEvent;
import dev.palisade.proto.kv.WatchRevision;
import dev.palisade.proto.kv.WatchStart;
import dev.palisade.sim.oracle.AppliedLog;
import dev.palisade.sim.oracle.CommittedChanges;
import dev.palisade.sim.oracle.Oracle;
import dev.palisade.sim.oracle.Violation;
import dev.palisade.sim.world.Rng;
import dev.palisade.sim.world.World;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.function.LongConsumer;

/**
 * One watch of a simulated client, compared with what was committed. It must show each revision
 * that concerns it once, in order and complete, and a progress mark only after everything up to it.
 * Not thread-safe.
 */
final class SimWatch extends WatchCall {
  private final World world;
  private final Rng rng;
  private final WatchEngine engine;
  private final String name;
  private final WatchStart start;
  private LongConsumer whenLost = _ -> {};

  /** Everything before this revision was shown; 0 while the start is not known. */
  private long next;

  private boolean isOver;

  SimWatch(World world, Rng rng, WatchEngine engine, String client, WatchStart start) {
    super(start);
    this.world = world;
    this.rng = rng;
    this.engine = engine;
    this.name = client + " watching " + start.getKey().toStringUtf8() + "…";
    this.start = start;
    this.next = start.getFromRevision();
  }

  /**
   * Sets what happens when changes were compacted before the watch got them.
   *
   * @param lost gets the revision at which the keys can be read
   */
  void onLoss(LongConsumer lost) {
    whenLost = lost;
  }

  WatchStart start() {
    return start;
  }

  long next() {
    return next;
  }

  /** Whether it has ended for good. */
  boolean isOver() {
    return isOver;
  }

  boolean hasEverything() {
    return next > 0 && firstMissing(world.oracles().applied().revision()) == 0;
  }

  @Override
  protected void started(long fromRevision) {
    if (next > 0 && fromRevision != next) {
      throw violation("asked for changes from %d on, but gets them from %d on", next, fromRevision);
    }
    next = fromRevision;
  }

  @Override
  protected void received(WatchRevision revision) {
    long number = revision.getRevision();
    world.trace().note(7, number, () -> name + " sees revision " + number);
    if (number < next) {
      throw violation("sees revision %d again; it had everything before %d", number, next);
    }
    requireNothingMissing(number - 1);
    if (number > endOfToken()) {
      throw violation(
          "sees revision %d, but its token ended with revision %d", number, endOfToken());
    }
    CommittedChanges.Revision committed = world.oracles().applied().changes().at(number);
    List<CommittedChanges.Change> expected =
        committed == null
            ? List.of()
            : committed.changes().stream().filter(this::concerns).toList();
    boolean isShown = revision.getEventsCount() == expected.size();
    for (int i = 0; isShown && i < expected.size(); i++) {
      isShown = isShown(expected.get(i), revision.getEvents(i));
    }
    if (committed == null || !isShown) {
      throw new Violation(
          Oracle.WATCHES,
          "%s sees %d changes at revision %d, but these were committed: %s"
              .formatted(name, revision.getEventsCount(), number, expected));
    }
    boolean hasTokens =
        revision.getTokensList().stream()
            .map(token -> token.getFence() + ":" + token.getToken())
            .toList()
            .equals(
                committed.tokens().stream()
                    .map(token -> token.fence() + ":" + token.token())
                    .toList());
    if (!hasTokens || revision.getHlc() != committed.hlc()) {
      throw violation("sees revision %d with another time or other tokens (%d)", number, next);
    }
    next = number + 1;
    int bytes = revision.getSerializedSize();
    world.scheduler().after(rng.around(20_000_000), () -> engine.consumed(this, bytes));
  }

  @Override
  protected void progressed(long revision) {
    requireNothingMissing(revision);
    next = Math.max(next, revision + 1);
  }

  @Override
  protected void refused(Error why) {
    isOver = true;
    if (why.getCode() == ErrorCode.FENCED && endOfToken() < Long.MAX_VALUE) {
      return;
    }
    if (why.getCode() != ErrorCode.COMPACTED) {
      throw new Violation(Oracle.WATCHES, name + " was refused: " + why.getMessage());
    }
    long compacted = why.getCompacted().getCompactedRevision();
    AppliedLog log = world.oracles().applied();
    if (next > compacted || compacted > (isInGap() ? log.revision() : log.compactedRevision())) {
      throw violation(
          "needs changes from %d on, but got a wrong compacted revision: %d", next, compacted);
    }
    // Not now: the engine is still ending other watches.
    world.scheduler().after(0, () -> whenLost.accept(compacted));
  }

  @Override
  protected void closed() {
    // Its user is gone.
  }

  /** The newest revision when the token of this watch ended. */
  private long endOfToken() {
    return start.getUntilFencedCount() > 0
        ? world
            .oracles()
            .applied()
            .tokenEnds()
            .endOf(start.getUntilFenced(0).getFence(), start.getUntilFenced(0).getToken())
        : Long.MAX_VALUE;
  }

  /** Such a position may come from a lost history. */
  private boolean isInGap() {
    AppliedLog log = world.oracles().applied();
    return log.hasSkipped(next - 1) && log.hasSkipped(next);
  }

  private void requireNothingMissing(long throughRevision) {
    if (throughRevision >= next && isInGap()) {
      throw violation("goes on from %d, which lies in a gap, up to %d", next, throughRevision);
    }
    long missing = firstMissing(throughRevision);
    if (missing > 0) {
      throw violation(
          "was not shown revision %d, but was told that it has everything up to %d",
          missing, throughRevision);
    }
  }

  /** The first revision up to this one that concerns the watch and was not shown; 0 for none. */
  private long firstMissing(long throughRevision) {
    var unseen = world.oracles().applied().changes().between(next - 1, throughRevision);
    for (var each : unseen.entrySet()) {
      if (each.getValue().changes().stream().anyMatch(this::concerns)) {
        return each.getKey();
      }
    }
    return 0;
  }

  private boolean concerns(CommittedChanges.Change change) {
    String from = text(start.getKey());
    String end = text(start.getRangeEnd());
    boolean isInside =
        end.isEmpty()
            ? change.key().equals(from)
            : change.key().compareTo(from) >= 0
                && (end.equals("\0") || change.key().compareTo(end) < 0);
    return isInside && !(start.getWithoutDeletes() && change.value() == null);
  }

  private boolean isShown(CommittedChanges.Change change, WatchEvent event) {
    String value = event.getDeleted() ? null : text(event.getKv().getValue());
    String previous = event.hasPrevious() ? text(event.getPrevious().getValue()) : null;
    String expected = start.getPrevious() ? change.previous() : null;
    return text(event.getKv().getKey()).equals(change.key())
        && Objects.equals(value, change.value())
        && Objects.equals(previous, expected); // No revision has so many that any is left out.
  }

  private static String text(ByteString bytes) {
    return bytes.toString(StandardCharsets.ISO_8859_1);
  }

  private Violation violation(String what, long one, long other) {
    return new Violation(Oracle.WATCHES, name + " " + what.formatted(one, other));
  }
}
