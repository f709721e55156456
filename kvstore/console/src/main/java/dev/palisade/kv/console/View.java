package dev.palisade.kv.console;

import io.grpc.ManagedChannel;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * The cluster as one user may see it. All browsers with the same login share it. It asks the
 * cluster with that login, so the cluster decides what the user gets. Thread-safe.
 */
final class View implements AutoCloseable {
  private final Feed feed = new Feed();
  private final Channels channels;
  private final ClusterFeed cluster;
  private final Queries queries;
  private final ActivityQueries activity;

  /**
   * Creates it without asking anybody yet.
   *
   * @param self where this node serves clients, host:port
   * @param login the header {@code authorization}; empty to ask as this node
   */
  View(Executor threads, String self, Function<String, ManagedChannel> connect, String login) {
    channels = new Channels(self, connect, login);
    cluster = new ClusterFeed(self, feed, channels, threads);
    queries = new Queries(channels);
    activity = new ActivityQueries(self, channels);
  }

  /** See {@link Feed#write}. */
  void write(OutputStream to, long after, long nanos) throws IOException, InterruptedException {
    cluster.wake();
    if (after == 0) {
      cluster.repeatEarlierFigures();
    }
    feed.write(to, after, nanos);
  }

  /** An answer as JSON; see {@link Queries#answer}. */
  String answer(String what, URI address) {
    return switch (what) {
      case "load" -> Wire.ofRecord(activity.load());
      case "locks" ->
          Wire.ofRecord(activity.locks(Queries.parameters(address).getOrDefault("leases", "")));
      case "history" -> queries.history(address);
      default -> Wire.json(queries.answer(what, address));
    };
  }

  /** Whether a browser shows it now, or did so a moment ago. */
  boolean isRead() {
    return feed.isRead();
  }

  @Override
  public void close() {
    cluster.stop();
    feed.close();
    channels.close();
  }
}
