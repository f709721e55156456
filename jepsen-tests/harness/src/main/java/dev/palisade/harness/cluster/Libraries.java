package dev.palisade.harness.cluster;

import dev.palisade.internal.processes.Signal;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The libraries that nodes are started with. Each is compiled on first use and cached for later
 * runs in the user's cache directory. Thread-safe.
 */
public final class Libraries {
  private static final ShimCompiler HERE = new ShimCompiler("gcc", cache());

  private Libraries() {}

  /** Why a library is not available here, and what to do; empty if it is available. */
  public static Optional<String> unavailableReason(Preload preload) {
    return Signal.isLinux()
        ? HERE.unavailableReason(preload)
        : Optional.of("libraries are preloaded on Linux only");
  }

  /**
   * The compiled library.
   *
   * @throws ClusterException if it cannot be compiled
   */
  static Path compiled(Preload preload) {
    return HERE.compiled(preload);
  }

  private static Path cache() {
    String cache = System.getenv("XDG_CACHE_HOME");
    Path root =
        cache == null || cache.isBlank()
            ? Path.of(System.getProperty("user.home", "/tmp"), ".cache")
            : Path.of(cache);
    return root.resolve("palisade");
  }
}
