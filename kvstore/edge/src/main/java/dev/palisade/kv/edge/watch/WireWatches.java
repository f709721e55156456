package dev.palisade.kv.edge.watch;

import dev.palisade.kv.edge.wire.WireCommands;
import dev.palisade.kv.edge.wire.WireValues;
import dev.palisade.kv.state.command.Command.KeyRange;
import dev.palisade.kv.state.command.Limits;
import dev.palisade.kv.state.command.Limits.Breach;
import dev.palisade.kv.state.command.Outcome.KeyValue;
import dev.palisade.kv.state.command.Query;
import dev.palisade.kv.state.keys.Revision;
import dev.palisade.kv.state.store.Store;
import dev.palisade.proto.kv.CarriedToken;
import dev.palisade.proto.kv.CompactedDetail;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.InvalidReason;
import dev.palisade.proto.kv.WatchEvent;
import dev.palisade.proto.kv.WatchRevision;
import dev.palisade.proto.kv.WatchStart;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Converts watches between the wire format and the state machine's. */
final class WireWatches {
  private WireWatches() {}

  /**
   * The watch that a client asks for.
   *
   * @throws IllegalArgumentException if a field has an invalid value
   */
  static Watch watch(WatchStart start, WatchStream stream) {
    if (start.getFromRevision() < 0 || start.getWindowBytes() < 0) {
      throw new IllegalArgumentException(
          "from_revision %d and window_bytes %d of watch %d must not be negative"
              .formatted(start.getFromRevision(), start.getWindowBytes(), start.getWatch()));
    }
    KeyRange range = WireCommands.range(start.getKey(), start.getRangeEnd());
    Interest interest =
        Interest.of(range, start.getWithoutPuts(), start.getWithoutDeletes(), start.getPrevious());
    interest =
        start.getEveryPrevious() || start.getFragments() ? interest.withEveryPrevious() : interest;
    return new Watch(start, interest, WireCommands.guards(start.getUntilFencedList()), stream);
  }

  /** How a watch exceeds the limits; null if it does not. */
  static @Nullable Breach breachOf(Watch watch) {
    Breach breach = Limits.check(watch.untilFenced());
    return breach != null
        ? breach
        : Limits.check(
            new Query.Range(
                WireCommands.rangeQuery(
                    watch.interest().range(),
                    0,
                    Store.Direction.ASCENDING,
                    WireCommands.shape(false, false)),
                new Query.At.Newest()));
  }

  /** The message with these changes of a revision. */
  static WatchRevision revision(Revision revision, List<Revision.Change> changes, Interest by) {
    WatchRevision.Builder message = head(revision);
    long roomBytes = by.mostPreviousBytes();
    for (Revision.Change change : changes) {
      message.addEvents(event(change, by, roomBytes > 0));
      roomBytes -= previousBytes(change);
    }
    return message.build();
  }

  /** The message of a revision, without events. */
  static WatchRevision.Builder head(Revision revision) {
    WatchRevision.Builder message =
        WatchRevision.newBuilder().setRevision(revision.number()).setHlc(revision.hlc());
    for (Revision.CarriedToken carried : revision.tokens()) {
      message.addTokens(
          CarriedToken.newBuilder()
              .setFence(carried.token().fence())
              .setToken(carried.token().token())
              .setHolder(carried.holder()));
    }
    return message;
  }

  static WatchEvent event(Revision.Change change, Interest by, boolean withPrevious) {
    WatchEvent.Builder event =
        WatchEvent.newBuilder()
            .setKv(WireValues.pair(change.now()))
            .setDeleted(change.isDeletion());
    KeyValue previous = change.previous();
    if (withPrevious && previous != null) {
      event.setPrevious(WireValues.pair(previous));
    } else if (by.wantsPrevious() && change.replaces()) {
      event.setPreviousLeftOut(true);
    }
    return event.build();
  }

  static long previousBytes(Revision.Change change) {
    KeyValue previous = change.previous();
    return previous == null ? 0 : (long) previous.key().length + previous.value().length;
  }

  /** A revision cannot be sent whole. The client must do the same as after a compaction. */
  static Error tooLong(long revision, Extent extent, EventEncoding encoding) {
    String excess =
        extent.events() > encoding.mostEvents()
            ? "%,d changes, and one message holds %,d"
                .formatted(extent.events(), encoding.mostEvents())
            : "%,d bytes of changes, and one message holds %,d"
                .formatted(extent.bytesIn(encoding), encoding.mostBytes());
    return compacted(revision, revision).toBuilder()
        .setMessage(
            "revision %d has %s;".formatted(revision, excess)
                + " read the keys again, and watch with a client that asks for fragments")
        .setReason(InvalidReason.ANSWER_TOO_LONG)
        .build();
  }

  /** Changes from a revision on are gone: the client must read the keys again. */
  static Error compacted(long fromRevision, long compactedRevision) {
    return Error.newBuilder()
        .setCode(ErrorCode.COMPACTED)
        .setMessage(
            "changes from revision %d on are no longer available, only those after revision %d;"
                    .formatted(fromRevision, compactedRevision)
                + " read the keys again, then watch from the revision after that of the read")
        .setCompacted(CompactedDetail.newBuilder().setCompactedRevision(compactedRevision))
        .build();
  }
}
