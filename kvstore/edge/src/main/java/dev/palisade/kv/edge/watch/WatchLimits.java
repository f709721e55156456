package dev.palisade.kv.edge.watch;

import dev.palisade.kv.edge.admission.Connection;
import dev.palisade.kv.edge.observe.EdgeFigures;
import dev.palisade.kv.edge.wire.WireErrors;
import dev.palisade.kv.state.command.Shares;
import dev.palisade.proto.kv.Error;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Limits the watches of a stream, of a connection, of a principal and of the node, and the size of
 * the keys that they name. Not thread-safe.
 */
final class WatchLimits {
  static final int MOST_OF_STREAM = 2_500;
  static final int MOST_OF_CONNECTION = 5_000;
  static final int MOST_OF_NODE = 10_000;

  /** The size of the keys that all watches name. */
  private static final long MOST_KEY_BYTES = 1 << 20;

  // By connection.
  private final Map<Connection, String> names = new LinkedHashMap<>();
  private final Shares watchesOfConnections = new Shares(MOST_OF_NODE);
  private final Shares keyBytesOfConnections = new Shares(MOST_KEY_BYTES);

  // By principal.
  private final Shares watches = new Shares(MOST_OF_NODE);
  private final Shares keyBytes = new Shares(MOST_KEY_BYTES);
  private long started;

  /** Counts a watch; returns why it is refused, or null. */
  @Nullable Error add(Watch watch) {
    String owner = watch.owner();
    String connection = connectionOf(watch);
    long here = watchesOfConnections.of(connection);
    String full = null;
    if (watch.stream().open().size() >= MOST_OF_STREAM) {
      full = "this stream has %,d watches, which is the limit".formatted(MOST_OF_STREAM);
    } else if (here >= MOST_OF_CONNECTION) {
      full = "this connection has %,d watches, which is the limit".formatted(here);
    } else if (watches.total() >= MOST_OF_NODE) {
      full = "this node has %,d watches, which is the limit".formatted(watches.total());
    } else if (keyBytes.total() + watch.interest().bytes() > MOST_KEY_BYTES) {
      full =
          "the watches of this node name %,d bytes of keys, near the limit"
              .formatted(keyBytes.total());
    } else if (watches.isUsedUpBy(owner) || keyBytes.isUsedUpBy(owner)) {
      full =
          "principal '%s' has its share of this node's watches, %,d with %,d bytes of keys"
              .formatted(owner, watches.of(owner), keyBytes.of(owner));
    } else if (keyBytesOfConnections.isUsedUpBy(connection)) {
      full =
          "this connection has its share of this node's watches, %,d with %,d bytes of keys"
              .formatted(here, keyBytesOfConnections.of(connection));
    }
    if (full != null) {
      return WireErrors.overloaded(full + "; end some, or use another node");
    }
    count(watch, 1);
    started++;
    return null;
  }

  /** For observers, if this many of the watches keep up. */
  EdgeFigures.Watching figures(long current) {
    return new EdgeFigures.Watching(
        new EdgeFigures.Share(watches.total(), MOST_OF_NODE),
        watches.total() - current,
        started,
        new EdgeFigures.Share(keyBytes.total(), MOST_KEY_BYTES));
  }

  /** The watch has ended. */
  void remove(Watch watch) {
    count(watch, -1);
  }

  private void count(Watch watch, int change) {
    long bytes = change * watch.interest().bytes();
    watches.add(watch.owner(), change);
    keyBytes.add(watch.owner(), bytes);
    String name = connectionOf(watch);
    watchesOfConnections.add(name, change);
    keyBytesOfConnections.add(name, bytes);
    names.compute(
        watch.stream().connection(), (_, _) -> watchesOfConnections.of(name) == 0 ? null : name);
  }

  /** A connection is named after its first watch. */
  private String connectionOf(Watch watch) {
    return names.getOrDefault(watch.stream().connection(), Long.toString(started));
  }
}
