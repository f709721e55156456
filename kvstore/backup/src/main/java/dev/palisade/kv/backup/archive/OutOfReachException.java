package dev.palisade.kv.backup.archive;

import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The archive cannot restore a moment. */
public final class OutOfReachException extends IOException {
  private static final long serialVersionUID = 1L;

  private final long nearIndex;
  private final @Nullable String gap;

  OutOfReachException(String why, long nearIndex) {
    this(why, nearIndex, null);
  }

  OutOfReachException(String why, long nearIndex, @Nullable String gap) {
    super(gap == null ? why : why + ": " + gap);
    this.gap = gap;
    this.nearIndex = nearIndex;
  }

  /** The entry at which the attempt ended; 0 if it found no base. */
  public long nearIndex() {
    return nearIndex;
  }

  /** Names the missing entries at which it ended, if any. */
  public Optional<String> gap() {
    return Optional.ofNullable(gap);
  }
}
