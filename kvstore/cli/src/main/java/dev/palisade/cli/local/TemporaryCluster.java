package dev.palisade.cli.local;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A temporary cluster. Its processes and files are removed when it is closed, and when this process
 * ends by Ctrl-C or an error. If this process is killed, the nodes stop as well, because they are
 * {@link Lifetime#TIED}.
 */
public final class TemporaryCluster implements AutoCloseable {
  private final LocalCluster cluster;
  private final Thread atExit;
  private boolean closed;

  private TemporaryCluster(LocalCluster cluster) {
    this.cluster = cluster;
    this.atExit = new Thread(this::remove, "remove-cluster");
  }

  /** Creates a cluster; starts no node yet. */
  public static TemporaryCluster create(int nodes) throws IOException {
    Path folder = Files.createTempDirectory("palisade-");
    TemporaryCluster created =
        new TemporaryCluster(LocalCluster.create(folder, nodes, Lifetime.TIED));
    Runtime.getRuntime().addShutdownHook(created.atExit);
    return created;
  }

  /** The cluster. */
  public LocalCluster cluster() {
    return cluster;
  }

  /** Sets the settings, each KEY=VALUE, of all nodes that start from now on. */
  public void configure(String... settings) throws IOException {
    Files.write(settingsFile(), List.of(settings));
  }

  private Path settingsFile() {
    return cluster.folder().resolve(NodeLaunch.SETTINGS);
  }

  /** Kills the nodes and removes the folder. Closing again does nothing. */
  @Override
  public void close() {
    remove();
    try {
      Runtime.getRuntime().removeShutdownHook(atExit);
    } catch (IllegalStateException exiting) {
      // The process ends and the hook runs anyway; it will find nothing to do.
      return;
    }
  }

  private synchronized void remove() {
    if (closed) {
      return;
    }
    try {
      cluster.killAll();
      Files.deleteIfExists(settingsFile());
      cluster.wipe();
      closed = true;
    } catch (IOException e) {
      throw new UncheckedIOException("could not remove " + cluster.folder(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while removing " + cluster.folder(), e);
    }
  }
}
