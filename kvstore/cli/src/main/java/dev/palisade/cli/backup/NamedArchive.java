package dev.palisade.cli.backup;

import dev.palisade.cli.base.CommandFailed;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.output.HlcText;
import dev.palisade.cli.output.Json;
import dev.palisade.cli.output.Table;
import dev.palisade.client.Hlc;
import dev.palisade.kv.backup.archive.Base;
import dev.palisade.kv.backup.archive.Defects;
import dev.palisade.kv.backup.archive.Listing;
import dev.palisade.kv.backup.archive.LogPiece;
import dev.palisade.kv.backup.archive.OutOfReachException;
import dev.palisade.kv.backup.archive.RestorePoint;
import dev.palisade.kv.backup.archive.Span;
import dev.palisade.kv.backup.archive.Survey;
import dev.palisade.kv.backup.file.BackupKey;
import dev.palisade.kv.backup.restore.ArchiveRestore;
import dev.palisade.kv.backup.targets.ArchiveTarget;
import dev.palisade.kv.backup.targets.ClusterArchive;
import dev.palisade.kv.rocks.SnapshotManifest;
import dev.palisade.kv.rocks.StateBuilder;
import dev.palisade.kv.state.StateSummary;
import dev.palisade.raft.jobs.Jobs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The archive that a command names. Whatever fails, it says what can still be restored. */
public final class NamedArchive implements AutoCloseable {
  private static final int DEFECTS_SHOWN = 5;

  /** More than an idle cluster puts into one piece of its log. */
  private static final long FUTURE_MILLIS = 60_000;

  private final GlobalOptions options;
  private final ClusterArchive archive;

  public NamedArchive(GlobalOptions options, String name, KeyFile keyFile, BucketOptions bucket)
      throws IOException {
    this.options = options;
    if (Files.isRegularFile(options.environment().path(name))) {
      throw new IllegalArgumentException(
          name
              + " is a file, and an archive is a folder or a bucket; 'snapshot verify' shows a file");
    }
    BackupKey key = keyFile.read(options);
    String place =
        ArchiveTarget.isAddress(name) ? name : options.environment().path(name).toString();
    ArchiveTarget target =
        ArchiveTarget.open(
            place, options.environment().variables(), bucket.isInsecure(), Jobs.withoutNode());
    try {
      archive = ClusterArchive.find(target, key);
    } catch (IOException e) {
      target.close();
      throw e;
    }
  }

  /** Whether this names an archive, and not the file of a backup. */
  static boolean isOne(GlobalOptions options, String name) {
    return ArchiveTarget.isAddress(name) || Files.isDirectory(options.environment().path(name));
  }

  /** Known once something was read. */
  long clusterId() {
    return archive.clusterId();
  }

  /** Some of the moments that it can restore, among them the oldest and the newest. */
  String reach() throws IOException {
    return sampled(Survey.around(0, archive, new Defects()));
  }

  /** Fills an empty state with that of this moment. */
  public StateSummary restore(RestorePoint point, StateBuilder state) throws IOException {
    StateSummary found = restoreKeys(point, state);
    long index = found.applied().index();
    if (point instanceof RestorePoint.Revision
        && Listing.ofBases(archive, index).next() instanceof Base base
        && base.index() == index) {
      options
          .environment()
          .err()
          .println(
              "warning: this revision comes from a snapshot, and may name a later state once that has expired; restore the other nodes with --at-time "
                  + exact(base.hlc()));
    }
    return found;
  }

  /** The same for a caller that reads only keys, which all states of one revision share. */
  public StateSummary restoreKeys(RestorePoint point, StateBuilder state) throws IOException {
    Defects defects = new Defects();
    StateSummary found = restore(point, state, defects);
    if (point instanceof RestorePoint.Time time && time.isOfClock()) {
      requireNoJumpAhead(time, found);
    }
    if (!defects.texts().isEmpty()) {
      options
          .environment()
          .err()
          .println("warning: other objects gave the exact state, but " + some(defects.texts()));
    }
    return found;
  }

  private StateSummary restore(RestorePoint point, StateBuilder state, Defects defects)
      throws IOException {
    options.progress("reading the archive …");
    try {
      return ArchiveRestore.into(state, archive, point, defects);
    } catch (OutOfReachException e) {
      Survey sample = Survey.around(e.nearIndex(), archive, defects);
      throw failed(String.valueOf(e.getMessage()), e.gap(), sample, sampled(sample));
    }
  }

  /**
   * Shows a wrong clock that no leader has recorded, as long as its timestamps are in the future.
   */
  private void requireNoJumpAhead(RestorePoint.Time time, StateSummary state) throws IOException {
    long future = Hlc.endOf(Instant.now().plusMillis(FUTURE_MILLIS)).bits();
    LogPiece next = Listing.ofPieces(archive, state.applied().index() + 1).next();
    if (next != null && time.hlc() <= future && next.hlc() > future) {
      throw new CommandFailed(
          ExitCode.ERROR,
          "the state at this time is unknown, because the archive jumps from %s to %s, which is ahead of this machine's clock; name a revision, or one of these timestamps"
              .formatted(exact(state.lastHlc()), exact(next.hlc())));
    }
  }

  void list() throws IOException {
    Table table = new Table("SNAPSHOT AT", "REVISION", "BYTES");
    List<Json> bases = new ArrayList<>();
    Survey survey =
        Survey.listed(
            archive,
            (base, contents) -> {
              long revision = SnapshotManifest.decode(contents.description()).state().revision();
              table.row(exact(base.hlc()), revision, contents.bytes());
              bases.add(
                  Json.object()
                      .put("time", exact(base.hlc()))
                      .put("revision", revision)
                      .put("bytes", contents.bytes()));
            });
    options.show(
        () -> json(survey).put("snapshots", bases).put("defects", survey.defects()),
        () -> table + "\n" + reach(survey) + "\n");
    survey.defects().forEach(defect -> options.note("warning: " + defect));
  }

  /** Reads every object; if deep, it also restores the newest moment. */
  void verify(boolean deep) throws IOException {
    Survey survey = Survey.verified(archive);
    if (!survey.defects().isEmpty() || survey.spans().isEmpty()) {
      throw failed("the archive is incomplete", Optional.empty(), survey, reach(survey));
    }
    Json json = json(survey);
    StringBuilder text = new StringBuilder("verified: " + reach(survey) + "\n");
    if (deep) {
      StateSummary state = tryRestore(survey.spans().getLast().lastIndex());
      json.put("revision", state.revision()).put("content_hash", state.contentHash());
      text.append(
          "its newest moment has revision %d, content hash %s%n"
              .formatted(state.revision(), state.contentHash()));
    }
    options.show(() -> json, text::toString);
  }

  /** The size of the newest whole snapshot. */
  long newestBaseBytes() throws IOException {
    Defects defects = new Defects();
    Optional<Span> newest = Survey.newest(archive, defects);
    if (newest.isEmpty()) {
      Survey none = new Survey(List.of(), defects.texts());
      throw failed("the archive is incomplete", Optional.empty(), none, reach(none));
    }
    return newest.get().base().read(archive).bytes();
  }

  /** Whether it has got this entry, or a later one. */
  boolean hasReceived(long index) throws IOException {
    return Listing.ofPieces(archive, index).next() != null
        || Listing.ofBases(archive, index).next() != null;
  }

  /** Restores a recent entry in a temporary folder, and recomputes the hash from the rows. */
  StateSummary tryRestore(long index) throws IOException {
    try (Scratch scratch = new Scratch(options)) {
      Path folder = scratch.resolve("state");
      StateBuilder state = StateBuilder.in(folder);
      long bytes = newestBaseBytes();
      if (folder.toFile().getTotalSpace() > 0 && folder.toFile().getUsableSpace() < bytes) {
        throw new IOException(
            "the disk of %s has no room for a state of %,d bytes; set TMPDIR to a larger one"
                .formatted(folder, bytes));
      }
      Defects defects = new Defects();
      restore(RestorePoint.atIndex(index), state, defects);
      if (!defects.texts().isEmpty()) {
        throw new IOException("the archive still restores, but " + some(defects.texts()));
      }
      return state.checkRows();
    }
  }

  private static CommandFailed failed(
      String what, Optional<String> gap, Survey survey, String reach) {
    List<String> defects = survey.defects();
    return new CommandFailed(
        ExitCode.ERROR,
        what + (defects.isEmpty() ? "" : ": " + some(defects)) + "; " + reach,
        Optional.of(
            json(survey).put("defects", Stream.concat(gap.stream(), defects.stream()).toList())));
  }

  private static String sampled(Survey sample) {
    return reach(sample)
        + (sample.spans().size() > 1
            ? "; 'snapshot list' also shows the moments between these"
            : "");
  }

  private static String some(List<String> defects) {
    return defects.stream().limit(DEFECTS_SHOWN).collect(Collectors.joining("; "))
        + (defects.size() > DEFECTS_SHOWN
            ? "; and " + (defects.size() - DEFECTS_SHOWN) + " more"
            : "");
  }

  private static String reach(Survey survey) {
    return survey.spans().isEmpty()
        ? "the archive has no usable snapshot, and can restore nothing"
        : survey.spans().stream()
            .map(span -> "from " + exact(span.base().hlc()) + " to " + exact(span.lastHlc()))
            .collect(Collectors.joining(", and ", "the archive can restore every moment ", ""));
  }

  private static Json json(Survey survey) {
    return Json.object()
        .put(
            "restorable",
            survey.spans().stream()
                .map(
                    span ->
                        Json.object()
                            .put("from", exact(span.base().hlc()))
                            .put("to", exact(span.lastHlc())))
                .toList());
  }

  /** Without a counter, --at-time would mean the end of the millisecond. */
  private static String exact(long hlc) {
    return HlcText.show(hlc) + (new Hlc(hlc).counter() == 0 ? "+0" : "");
  }

  @Override
  public void close() {
    archive.close();
  }
}
