package dev.palisade.kv.rocks;

import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The entries of a node's data folder, or of a draft that becomes one.
 *
 * @param path it need not exist
 */
public record DataFolder(Path path) {
  /** The Raft log. */
  public Path log() {
    return path.resolve("log");
  }

  /** The state and its snapshots. */
  public Path state() {
    return path.resolve("state");
  }

  /**
   * Whether a node has been created here. Its log is moved into place last, so that decides. The
   * node may be damaged, and the entry may be another program's: only opening it tells.
   */
  public boolean hasNode() {
    return Files.exists(log());
  }

  public boolean hasState() {
    return Files.exists(state());
  }
}
