package dev.palisade.sim;

import dev.palisade.sim.world.Rng;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** A seed that follows from the commit, so that every commit tries new runs and can repeat them. */
final class CommitSeed {
  private CommitSeed() {}

  /** Sources without git have no commit; their changelog differs from release to release. */
  static long of(Path checkout) throws IOException, InterruptedException {
    String name = head(checkout).orElse(Files.readString(checkout.resolve("CHANGELOG.md")));
    return Rng.of(0, name).between(1, 1_000_000_000_000L);
  }

  static Optional<String> head(Path checkout) throws InterruptedException {
    try {
      Process git =
          new ProcessBuilder("git", "--git-dir=" + checkout.resolve(".git"), "rev-parse", "HEAD")
              .redirectError(ProcessBuilder.Redirect.DISCARD)
              .start();
      String hash = new String(git.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      return git.waitFor() == 0 ? Optional.of(hash.strip()) : Optional.empty();
    } catch (IOException notInstalled) {
      return Optional.empty();
    }
  }
}
