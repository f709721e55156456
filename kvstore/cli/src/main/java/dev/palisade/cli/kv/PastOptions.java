package dev.palisade.cli.kv;

import dev.palisade.client.Hlc;
import dev.palisade.client.ReadOptions;
import dev.palisade.kv.backup.archive.RestorePoint;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that name a moment. */
public final class PastOptions {
  @Option(
      names = "--at-time",
      paramLabel = "TIME",
      converter = ReadFlags.TimeText.class,
      description = "The state at this time, for example 2026-02-03T04:05:06Z.")
  private @Nullable Hlc time;

  @Option(
      names = "--at-revision",
      paramLabel = "REVISION",
      description = "The state at this revision.")
  private @Nullable Long revision;

  /** Empty if the user named none. */
  public Optional<RestorePoint> point() {
    if (revision == null) {
      return Optional.ofNullable(time).map(hlc -> RestorePoint.atTime(hlc.bits()));
    }
    if (time != null) {
      throw new IllegalArgumentException("give --at-time or --at-revision, not both");
    }
    if (revision < 1) {
      throw new IllegalArgumentException("--at-revision is " + revision + "; expected at least 1");
    }
    return Optional.of(RestorePoint.atRevision(revision));
  }

  /** Reads that moment, or the newest. */
  public ReadOptions readOptions() {
    ReadOptions newest = ReadOptions.linearizable();
    return point()
        .map(
            at ->
                at instanceof RestorePoint.Revision(var number)
                    ? newest.atRevision(number)
                    : newest.atHlc(Objects.requireNonNull(time)))
        .orElse(newest);
  }
}
