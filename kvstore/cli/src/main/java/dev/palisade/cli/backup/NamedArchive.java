package dev.palisade.cli.backup;

import dev.palisade.cli.base.CommandFailed;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.output.HlcText;
import dev.palisade.cli.output.Json;
import dev.palisade.cli.output.Table;
import dev.palisade.client.Hlc;
import dev.palisade.kv.backup.archive.Archive;
import dev.palisade.kv.backup.archive.Base;
import dev.palisade.kv.backup.archive.Catalog;
import dev.palisade.kv.backup.file.BackupKey;
import dev.palisade.kv.backup.restore.ArchiveCheck;
import dev.palisade.kv.backup.restore.ArchiveRestore;
import dev.palisade.kv.backup.restore.RestorePoint;
import dev.palisade.kv.backup.targets.ArchiveTarget;
import dev.palisade.kv.backup.targets.ClusterArchive;
import dev.palisade.kv.rocks.SnapshotManifest;
import dev.palisade.kv.rocks.StateBuilder;
import dev.palisade.kv.state.StateSummary;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** The archive that a command names. Whatever fails, it says what can still be restored. */
public final class NamedArchive implements AutoCloseable {
  private static final int DEFECTS_SHOWN = 5;

  private final GlobalOptions options;
  private final ClusterArchive archive;

  public NamedArchive(GlobalOptions options, String name, KeyFile keyFile) throws IOException {
    this.options = options;
    if (Files.isRegularFile(options.environment().path(name))) {
      throw new IllegalArgumentException(
          name
              + " is a file, and an archive is a folder or a bucket; 'snapshot verify' shows a file");
    }
    BackupKey key = keyFile.read(options);
    String place =
        ArchiveTarget.isAddress(name) ? name : options.environment().path(name).toString();
    ArchiveTarget target = ArchiveTarget.open(place, options.environment().variables());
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

  /** What it can restore, by the names of its objects. */
  String reach() throws IOException {
    return reach(Catalog.of(archive));
  }

  /** Fills an empty state with that of this moment. */
  public StateSummary restore(RestorePoint point, StateBuilder state) throws IOException {
    options.progress("reading the archive …");
    Catalog catalog = Catalog.of(archive);
    try {
      return new ArchiveRestore(archive, catalog, point).into(state);
    } catch (ArchiveRestore.OutOfReachException e) {
      throw failed(String.valueOf(e.getMessage()), catalog.gaps(), catalog);
    } catch (Archive.DamagedException e) {
      state.drop();
    }
    // An older base, or the piece of another node, may lead to the same state.
    ArchiveCheck check = ArchiveCheck.of(archive);
    try {
      StateSummary found = new ArchiveRestore(archive, check.intact(), point).into(state);
      options
          .environment()
          .err()
          .println("warning: other objects gave the exact state, but " + some(check.defects()));
      return found;
    } catch (ArchiveRestore.OutOfReachException e) {
      throw failed("cannot restore this moment", check.defects(), check.intact());
    }
  }

  void list() throws IOException {
    Catalog catalog = Catalog.of(archive);
    Table table = new Table("SNAPSHOT AT", "REVISION", "BYTES");
    List<Json> bases = new ArrayList<>();
    List<String> defects = new ArrayList<>(catalog.gaps());
    for (Base base : catalog.bases()) {
      try {
        Base.Contents contents = base.read(archive);
        long revision = SnapshotManifest.decode(contents.description()).state().revision();
        table.row(exact(base.hlc()), revision, contents.bytes());
        bases.add(
            Json.object()
                .put("time", exact(base.hlc()))
                .put("revision", revision)
                .put("bytes", contents.bytes()));
      } catch (Archive.DamagedException e) {
        defects.add(String.valueOf(e.getMessage()));
      }
    }
    options.show(
        () -> json(catalog).put("snapshots", bases).put("defects", defects),
        () -> table + "\n" + reach(catalog) + "\n");
    defects.forEach(defect -> options.note("warning: " + defect));
  }

  /** Reads every object; if deep, it also restores the newest moment. */
  void verify(boolean deep) throws IOException {
    ArchiveCheck check = ArchiveCheck.of(archive);
    Catalog catalog = check.intact();
    if (!check.defects().isEmpty() || catalog.bases().isEmpty()) {
      throw failed("the archive is incomplete", check.defects(), catalog);
    }
    Json json = json(catalog);
    StringBuilder text = new StringBuilder("verified: " + reach(catalog) + "\n");
    if (deep) {
      try (Scratch scratch = new Scratch(options)) {
        RestorePoint newest = RestorePoint.atTime(catalog.spans().getLast().lastHlc());
        StateSummary state = restore(newest, StateBuilder.in(scratch.resolve("state")));
        json.put("revision", state.revision()).put("content_hash", state.contentHash());
        text.append(
            "its newest moment has revision %d, content hash %s%n"
                .formatted(state.revision(), state.contentHash()));
      }
    }
    options.show(() -> json, text::toString);
  }

  private CommandFailed failed(String what, List<String> defects, Catalog intact) {
    return new CommandFailed(
        ExitCode.ERROR,
        what + (defects.isEmpty() ? "" : ": " + some(defects)) + "; " + reach(intact),
        Optional.of(json(intact).put("defects", defects)));
  }

  private static String some(List<String> defects) {
    return defects.stream().limit(DEFECTS_SHOWN).collect(Collectors.joining("; "))
        + (defects.size() > DEFECTS_SHOWN
            ? "; and " + (defects.size() - DEFECTS_SHOWN) + " more"
            : "");
  }

  private static String reach(Catalog catalog) {
    return catalog.bases().isEmpty()
        ? "the archive has no usable snapshot, and can restore nothing"
        : catalog.spans().stream()
            .map(span -> "from " + exact(span.base().hlc()) + " to " + exact(span.lastHlc()))
            .collect(Collectors.joining(", and ", "the archive can restore every moment ", ""));
  }

  private static Json json(Catalog catalog) {
    return Json.object()
        .put(
            "restorable",
            catalog.spans().stream()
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
