package dev.palisade.kv.rocks;

import dev.palisade.kv.state.StateSummary;
import dev.palisade.kv.state.store.StateDamagedException;
import dev.palisade.kv.state.store.StoreException;
import dev.palisade.kv.state.store.TableCensus;
import dev.palisade.raft.replica.spi.SnapshotStore.Part;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;

/**
 * Inspects the folder of a state that may be damaged, and reports what is readable and where the
 * damage is. Never writes. Another process may have the state open; then its latest changes are
 * missing here.
 */
public final class StateInspection {
  /**
   * A file of a database.
   *
   * @param entries the number that it states; -1 if it states none
   * @param defect null if the checksums of all blocks match
   */
  public record TableFile(String name, long bytes, long entries, @Nullable String defect) {}

  /**
   * A database.
   *
   * @param summary null if it is unreadable
   * @param recomputedHash 32 hexadecimal digits; null if it cannot be computed
   * @param problems all defects, one line each
   */
  public record DatabaseReport(
      Path folder,
      @Nullable StateSummary summary,
      @Nullable String recomputedHash,
      List<TableCensus> tables,
      List<TableFile> files,
      List<String> problems) {}

  /**
   * A snapshot.
   *
   * @param manifest null if it is unreadable
   * @param problems all defects, one line each
   */
  public record SnapshotReport(
      Path path, @Nullable SnapshotManifest manifest, List<String> problems) {}

  private StateInspection() {}

  /**
   * Finds the folder of the live database, given the folder of a node, of a state, or of the
   * database itself.
   *
   * @throws IOException if there is none, or the pointer to it is damaged
   */
  public static Path database(Path path) throws IOException {
    Path state = new DataFolder(path).state();
    Path folder = Files.isDirectory(state) ? state : path;
    String named = new StatePointer(folder).read();
    Path database = named == null ? folder : folder.resolve(named);
    if (!Files.exists(database.resolve("CURRENT"))) {
      throw new IOException("there is no database in " + database);
    }
    return database;
  }

  /** Inspects a whole database; takes as long as reading it twice. */
  public static DatabaseReport database(Path folder, boolean recompute) throws IOException {
    List<String> problems = new ArrayList<>();
    List<TableFile> files = new ArrayList<>();
    for (String name : DurableFiles.names(folder)) {
      if (FileChecks.neverChanges(name)) {
        TableFile file = tableFile(folder.resolve(name));
        files.add(file);
        if (file.defect() != null) {
          problems.add(name + ": " + file.defect());
        }
      }
    }
    StateSummary summary = null;
    String recomputed = null;
    List<TableCensus> tables = List.of();
    try (RocksStore view = RocksStore.view(folder)) {
      tables = TableCensus.of(view);
      tables.stream()
          .filter(table -> table.problem() != null)
          .forEach(table -> problems.add("table " + table.table() + ": " + table.problem()));
      summary = StateSummary.of(view);
      recomputed = recompute ? StateSummary.recomputedHash(view) : null;
      if (recomputed != null && !recomputed.equals(summary.stateHash())) {
        problems.add(
            "the rows hash to %s, but the state says %s"
                .formatted(recomputed, summary.stateHash()));
      }
    } catch (StoreException | IllegalStateException | IndexOutOfBoundsException e) {
      problems.add(String.valueOf(e.getMessage()));
    }
    return new DatabaseReport(folder, summary, recomputed, tables, files, problems);
  }

  private static TableFile tableFile(Path file) throws IOException {
    String name = String.valueOf(file.getFileName());
    try {
      long entries = FileChecks.verify(file);
      return new TableFile(name, Files.size(file), entries, null);
    } catch (RocksDBException | StateDamagedException e) {
      return new TableFile(name, Files.size(file), -1, String.valueOf(e.getMessage()));
    }
  }

  /**
   * Inspects the snapshots at a path: the folder of one snapshot, or all snapshots of a node.
   *
   * @throws IOException if there is none
   */
  public static List<SnapshotReport> snapshots(Path path) throws IOException {

    if (Files.exists(path.resolve(SnapshotManifest.NAME))) {
      return List.of(snapshot(path));
    }
    List<Path> places =
        List.of(path, path.resolve("snapshots"), new DataFolder(path).state().resolve("snapshots"));
    List<SnapshotReport> found = new ArrayList<>();
    for (Path place : places) {
      for (String name : DurableFiles.names(place)) {
        if (name.matches("\\d+-\\d+")) {
          found.add(snapshot(place.resolve(name)));
        }
      }
    }
    if (found.isEmpty()) {
      throw new IOException("there is no snapshot in " + path);
    }
    return found;
  }

  /** The readable manifests in a folder of snapshots. */
  static List<SnapshotManifest> manifests(Path folder) throws IOException {
    List<SnapshotManifest> found = new ArrayList<>();
    for (String name : DurableFiles.names(folder)) {
      try {
        found.add(SnapshotFiles.read(folder.resolve(name)));
      } catch (IOException e) {
        continue; // This is damaged or not a snapshot.
      }
    }
    return found;
  }

  private static SnapshotReport snapshot(Path folder) {
    List<String> problems = new ArrayList<>();
    SnapshotManifest manifest = null;
    try {
      manifest = SnapshotFiles.read(folder);
      for (Part part : manifest.parts()) {
        String defect = SnapshotFiles.defect(folder, List.of(part));
        if (defect != null) {
          problems.add(defect);
        }
      }
    } catch (IOException e) {
      problems.add(String.valueOf(e.getMessage()));
    }
    return new SnapshotReport(folder, manifest, problems);
  }
}
