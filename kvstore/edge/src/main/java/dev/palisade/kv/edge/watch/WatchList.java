package dev.palisade.kv.edge.watch;

import com.google.protobuf.ByteString;
import dev.palisade.kv.state.command.Command.KeyRange;
import dev.palisade.proto.kv.OpenWatch;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Describes open watches for operators. */
final class WatchList {
  private static final ByteString END_OF_KEYS = ByteString.copyFrom(new byte[1]);

  private WatchList() {}

  /**
   * Up to this many watches of these streams; first those that lack the most revisions.
   *
   * @param position the newest revision that watches can have
   */
  static List<OpenWatch> of(Collection<WatchStream> streams, long position, int most) {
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

  private static OpenWatch describe(Watch watch, long position) {
    KeyRange range = watch.interest().range();
    byte[] end = range.toExclusive();
    return OpenWatch.newBuilder()
        .setKey(ByteString.copyFrom(range.from()))
        .setRangeEnd(end == null ? END_OF_KEYS : ByteString.copyFrom(end))
        .setClient(watch.stream().connection().from())
        .setRevisionsBehind(behind(watch, position))
        .build();
  }

  /** Watches that keep up share a position, and their own is older. */
  private static long behind(Watch watch, long position) {
    return switch (watch.place()) {
      case STARTING, CURRENT, ENDED -> 0;
      case READY, READING, BLOCKED -> Math.max(0, position + 1 - watch.next());
    };
  }
}
