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
  private final AtExit atExit;
  private boolean closed;

  private TemporaryCluster(LocalCluster cluster) {
    this.cluster = cluster;
    this.atExit = new AtExit(this::remove);
  }

  /** Creates a cluster; starts no node yet. */
  public static TemporaryCluster create(int nodes) throws IOException {
    Path folder = Files.createTempDirectory("palisade-");
    return new TemporaryCluster(LocalCluster.create(folder, nodes, Lifetime.TIED));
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
    atExit.close();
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
