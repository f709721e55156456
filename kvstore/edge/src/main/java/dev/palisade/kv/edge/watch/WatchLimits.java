package dev.palisade.kv.edge.watch;

import dev.palisade.kv.edge.admission.ClientLimits;
import dev.palisade.kv.edge.admission.Connection;
import dev.palisade.kv.edge.observe.EdgeFigures;
import dev.palisade.kv.edge.wire.WireErrors;
import dev.palisade.kv.state.command.Shares;
import dev.palisade.proto.kv.Error;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Limits the watches of a connection, of a principal and of the node, and the size of the keys that
 * they name. Not thread-safe.
 */
final class WatchLimits {

  // By connection.
  private final Map<Connection, String> names = new LinkedHashMap<>();
  private final Shares watchesOfConnections;
  private final Shares keyBytesOfConnections;

  // By principal.
  private final Shares watches;
  private final Shares keyBytes;
  private long started;

  WatchLimits(ClientLimits.Watches most) {
    watchesOfConnections = new Shares(most.count());
    keyBytesOfConnections = new Shares(most.keyBytes());
    watches = new Shares(most.count());
    keyBytes = new Shares(most.keyBytes());
  }

  /** Counts a watch; returns why it is refused, or null. */
  @Nullable Error add(Watch watch) {
    String owner = watch.owner();
    String connection = connectionOf(watch);
    long here = watchesOfConnections.of(connection);
    String full = null;
    if (watches.total() >= watches.limit()) {
      full = "this node has %,d watches, which is the limit".formatted(watches.total());
    } else if (keyBytes.total() + watch.interest().bytes() > keyBytes.limit()) {
      full =
          "the watches of this node name %,d bytes of keys, near the limit"
              .formatted(keyBytes.total());
    } else if (watches.isUsedUpBy(owner) || keyBytes.isUsedUpBy(owner)) {
      full =
          "principal '%s' has its share of this node's watches, %,d with %,d bytes of keys"
              .formatted(owner, watches.of(owner), keyBytes.of(owner));
    } else if (watchesOfConnections.isUsedUpBy(connection)
        || keyBytesOfConnections.isUsedUpBy(connection)) {
      full =
          "this connection has its share of this node's watches, %,d with %,d bytes of keys"
              .formatted(here, keyBytesOfConnections.of(connection));
    }
    if (full != null) {
      return WireErrors.overloaded(
          full + "; end some, use another node, or raise PALISADE_MEMORY or max-watches");
    }
    count(watch, 1);
    started++;
    return null;
  }

  long open() {
    return watches.total();
  }

  /** For observers, if this many of the watches keep up. */
  EdgeFigures.Watching figures(long current) {
    return new EdgeFigures.Watching(
        new EdgeFigures.Share(watches.total(), watches.limit()),
        watches.total() - current,
        started,
        new EdgeFigures.Share(keyBytes.total(), keyBytes.limit()));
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
