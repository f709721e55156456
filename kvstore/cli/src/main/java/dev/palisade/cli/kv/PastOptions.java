package dev.palisade.cli.kv;

import dev.palisade.client.ReadOptions;
import dev.palisade.kv.backup.archive.RestorePoint;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that name a moment. */
public final class PastOptions {
  /** The revision of a cluster before its first write. */
  private static final long EMPTY_REVISION = 1;

  @Option(
      names = "--at-time",
      paramLabel = "TIME",
      converter = GivenTime.Converter.class,
      description =
          "The state at this time (2026-02-03T04:05:06Z) or, except in a restore, so long ago (5m).")
  private @Nullable GivenTime time;

  @Option(
      names = "--at-revision",
      paramLabel = "REVISION",
      description = "The state at this revision.")
  private @Nullable Long revision;

  /** Empty if the user named none. */
  public Optional<RestorePoint> point() {
    if (revision == null) {
      return Optional.ofNullable(time).map(given -> RestorePoint.atTime(given.hlc().bits()));
    }
    if (time != null) {
      throw new IllegalArgumentException("give --at-time or --at-revision, not both");
    }
    if (revision < 1) {
      throw new IllegalArgumentException("--at-revision is " + revision + "; expected at least 1");
    }
    return Optional.of(RestorePoint.atRevision(revision));
  }

  /** If the user named a time ago, the option that names the same moment in a later run. */
  public Optional<String> repeatableOption() {
    return Optional.ofNullable(time)
        .filter(GivenTime::isRelative)
        .map(given -> "--at-time " + given.hlc().instant());
  }

  /**
   * Refuses a time before the cluster's first write. It is most likely mistyped, and its state has
   * no keys.
   *
   * @param revisionAtTime the revision that the moment turned out to have
   */
  public void requireTimeAfterFirstWrite(long revisionAtTime) {
    if (time != null && revisionAtTime <= EMPTY_REVISION) {
      throw new IllegalArgumentException(
          "%s is before the cluster's first write; check --at-time, or name the empty store with --at-revision %d"
              .formatted(time.hlc().instant(), EMPTY_REVISION));
    }
  }

  /** Reads that moment, or the newest. */
  public ReadOptions readOptions() {
    ReadOptions newest = ReadOptions.linearizable();
    return point()
        .map(
            at ->
                at instanceof RestorePoint.Revision(var number)
                    ? newest.atRevision(number)
                    : newest.atHlc(Objects.requireNonNull(time).hlc()))
        .orElse(newest);
  }
}
