package dev.palisade.kv.state.keys;

import org.jspecify.annotations.Nullable;

/** The versions of a range at some revision, in ascending or descending order of keys. */
public interface VersionScan extends AutoCloseable {
  /** The next one, or null after the last. */
  @Nullable Version next();

  /** The value of a version from this scan. */
  byte[] valueOf(Version version);

  @Override
  void close();
}
