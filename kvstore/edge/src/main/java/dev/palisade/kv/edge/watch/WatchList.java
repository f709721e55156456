package dev.palisade.kv.edge.watch;

import com.google.protobuf.ByteString;
import dev.palisade.kv.edge.load.LoadRecorder;
import dev.palisade.kv.state.command.Command.KeyRange;
import dev.palisade.proto.kv.ClientName;
import dev.palisade.proto.kv.OpenWatch;
import dev.palisade.proto.kv.SampledCall;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.function.LongUnaryOperator;
import java.util.stream.Stream;

/** Describes watches for operators. Used in turns that serve clients only. */
final class WatchList {
  private static final ByteString END_OF_KEYS = ByteString.copyFrom(new byte[1]);

  private static final int MOST_LAGGING = 50;
  private static final int MOST_ENDED = 16;
  private static final long ENDED_NANOS = 300_000_000_000L;

  private record Ended(OpenWatch watch, long atNanos) {}

  /** The node disconnects a client that does not read, often before an operator looks. */
  private final ArrayDeque<Ended> ended = new ArrayDeque<>();

  /** Counts the revisions that exist, up to a given one. */
  private final LongUnaryOperator ordinalOf;

  WatchList(LongUnaryOperator ordinalOf) {
    this.ordinalOf = ordinalOf;
  }

  void ends(WatchStream stream, long position, long nowNanos) {
    stream.open().values().stream()
        .filter(watch -> watch.place() == Watch.Place.BLOCKED && behind(watch, position) > 0)
        .min(Comparator.comparingLong(Watch::next))
        .ifPresent(watch -> ended.addFirst(new Ended(describe(watch, position), nowNanos)));
    if (ended.size() > MOST_ENDED) {
      ended.removeLast();
    }
  }

  List<OpenWatch> lagging(Collection<WatchStream> streams, long position, long nowNanos) {
    ended.removeIf(each -> nowNanos - each.atNanos() > ENDED_NANOS);
    List<OpenWatch> all = new ArrayList<>(of(streams, position, MOST_LAGGING));
    all.removeIf(watch -> watch.getRevisionsBehind() == 0);
    for (Ended each : ended) {
      all.add(
          each.watch().toBuilder().setEndedMillis((nowNanos - each.atNanos()) / 1_000_000).build());
    }
    return all;
  }

  SampledCall.Builder asCall(Watch watch) {
    OpenWatch shown = describe(watch, 0);
    return LoadRecorder.describe(shown.getCaller(), "watch", shown.getKey(), shown.getRangeEnd());
  }

  /**
   * Up to this many watches of these streams; first those that lack the most revisions.
   *
   * @param position the newest revision that watches can have
   */
  List<OpenWatch> of(Collection<WatchStream> streams, long position, int most) {
    List<Watch> found = new ArrayList<>();
    watchesOf(streams.stream().filter(stream -> !stream.isCurrent()))
        .filter(watch -> behind(watch, position) > 0)
        .sorted(Comparator.comparingLong(Watch::next))
        .limit(most)
        .forEach(found::add);
    watchesOf(streams.stream())
        .filter(watch -> behind(watch, position) == 0)
        .limit(most - found.size())
        .forEach(found::add);
    return found.stream().map(watch -> describe(watch, position)).toList();
  }

  private static Stream<Watch> watchesOf(Stream<WatchStream> streams) {
    return streams.flatMap(stream -> stream.open().values().stream());
  }

  private OpenWatch describe(Watch watch, long position) {
    KeyRange range = watch.interest().range();
    byte[] end = range.toExclusive();
    ClientName caller = watch.stream().caller();
    return OpenWatch.newBuilder()
        .setKey(ByteString.copyFrom(range.from()))
        .setRangeEnd(end == null ? END_OF_KEYS : ByteString.copyFrom(end))
        .setClient(caller.getAddress())
        .setCaller(caller)
        .setBlocked(watch.place() == Watch.Place.BLOCKED)
        .setRevisionsBehind(behind(watch, position))
        .build();
  }

  /** Watches that keep up share a position, and their own is older. */
  private long behind(Watch watch, long position) {
    return switch (watch.place()) {
      case STARTING, CURRENT, ENDED -> 0;
      case READY, READING, BLOCKED ->
          watch.next() > position
              ? 0
              : Math.max(
                  1, ordinalOf.applyAsLong(position) - ordinalOf.applyAsLong(watch.next() - 1));
    };
  }
}
