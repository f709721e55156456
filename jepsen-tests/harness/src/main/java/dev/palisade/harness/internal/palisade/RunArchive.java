package dev.palisade.harness.internal.palisade;

import dev.palisade.harness.cluster.ClusterException;
import dev.palisade.harness.cluster.NodePlan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HexFormat;

/** The continuous backup of one run and its key, in {@code backup} beside its nodes. */
record RunArchive(Path target, Path keyFile) {
  private static final int KEY_BYTES = 32;
  private static final SecureRandom RANDOM = new SecureRandom();

  /** Creates the target and the key for the first node that starts. */
  static RunArchive of(NodePlan any) {
    Path folder = any.directory().resolveSibling("backup").toAbsolutePath();
    RunArchive archive = new RunArchive(folder.resolve("archive"), folder.resolve("key"));
    if (Files.notExists(archive.keyFile)) {
      byte[] key = new byte[KEY_BYTES];
      RANDOM.nextBytes(key);
      try {
        Files.createDirectories(archive.target);
        Files.writeString(archive.keyFile, HexFormat.of().formatHex(key));
      } catch (IOException e) {
        throw new ClusterException("could not create " + folder + ": " + e.getMessage(), e);
      }
    }
    return archive;
  }
}
