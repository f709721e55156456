package dev.palisade.kv.backup.targets;

import dev.palisade.kv.backup.archive.Archive;
import dev.palisade.raft.jobs.Jobs;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * A folder or a bucket. Each cluster that uses it has its archive in a folder of its own.
 * Thread-safe.
 */
public interface ArchiveTarget extends Archive {
  /** The names of the folders at its top. */
  List<String> folders() throws IOException;

  /** Loads the code of a put, without using the target. */
  default void warmUp() {}

  /** Whether this names a bucket, or is a mistaken attempt to. */
  static boolean isAddress(String target) {
    return target.contains("://");
  }

  /**
   * Opens a target without using it. Every call to a bucket at http:// on another machine fails.
   *
   * @param target the path of a folder, or as {@link S3Address} reads it
   * @param variables of the environment, for a bucket's credentials
   * @throws IllegalArgumentException if it is neither, or if a bucket lacks its credentials or its
   *     CA
   */
  static ArchiveTarget open(String target, Map<String, String> variables) {
    return open(target, variables, false, Jobs.withoutNode());
  }

  /**
   * The same, with the jobs of a node.
   *
   * @param isInsecure whether every bucket may be at http://
   */
  static ArchiveTarget open(
      String target, Map<String, String> variables, boolean isInsecure, Jobs jobs) {
    return isAddress(target)
        ? new BucketTarget(S3Address.parse(target), variables, isInsecure)
        : new FolderTarget(Path.of(target), jobs);
  }
}
