package dev.palisade.harness.run;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * The files of one run.
 *
 * @param path {@code store/<workload>/<time>}, absolute
 */
public record RunDirectory(Path path) {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss.SSS", Locale.ROOT).withZone(ZoneOffset.UTC);

  public RunDirectory {
    path = path.toAbsolutePath().normalize();
  }

  /**
   * Creates the directory of a run that starts now.
   *
   * @param store the parent directory of all runs
   * @param workload the workload's name, used in the path
   */
  public static RunDirectory create(Path store, String workload, Instant now) throws IOException {
    Path parent = Files.createDirectories(store.resolve(workload));
    for (Instant at = now; ; at = at.plusMillis(1)) {
      try {
        return new RunDirectory(Files.createDirectory(parent.resolve(TIME.format(at))));
      } catch (FileAlreadyExistsException another) {
        // Another run started in the same millisecond.
      }
    }
  }

  /**
   * Opens the directory of an existing run.
   *
   * @throws IOException if it is not the directory of a run; says which one to pass
   */
  public static RunDirectory of(Path path) throws IOException {
    RunDirectory directory = new RunDirectory(path);
    if (!Files.exists(directory.run())) {
      throw new IOException(
          path
              + " has no run.json; pass the directory of one run, such as store/register/20260101T…");
    }
    return directory;
  }

  /** The options of the run. */
  public Path run() {
    return path.resolve("run.json");
  }

  /** The history: all operations in the order of their events. */
  public Path history() {
    return path.resolve("history.jsonl");
  }

  /** The history in EDN. */
  public Path edn() {
    return path.resolve("history.edn");
  }

  /** The faults. */
  public Path faults() {
    return path.resolve("faults.jsonl");
  }

  /** The nodes' own views of themselves. */
  public Path nodes() {
    return path.resolve("nodes.jsonl");
  }

  /** What the restore of the continuous backup found. */
  Path backup() {
    return path.resolve("backup.json");
  }

  /** The memory, threads and open files of the nodes. */
  Path usage() {
    return path.resolve("usage.jsonl");
  }

  /** Verdict and statistics. */
  public Path results() {
    return path.resolve("results.json");
  }

  /** Deletes the nodes' data, certificates and backup; keeps their output in {@code node.log}. */
  public void deleteData() throws IOException {
    try (Stream<Path> entries = Files.list(path)) {
      for (Path node : entries.filter(RunDirectory::isNode).toList()) {
        deleteBelow(node);
      }
    }
    deleteFolder("certs");
    deleteFolder("backup");
  }

  private void deleteFolder(String name) throws IOException {
    Path folder = path.resolve(name);
    if (Files.exists(folder)) {
      deleteBelow(folder);
      Files.delete(folder);
    }
  }

  private static boolean isNode(Path entry) {
    return entry.getFileName().toString().matches("n[0-9]+") && Files.isDirectory(entry);
  }

  private static void deleteBelow(Path node) throws IOException {
    List<Path> all;
    try (Stream<Path> paths = Files.walk(node)) {
      all = paths.sorted(Comparator.reverseOrder()).toList();
    }
    for (Path each : all) {
      boolean isLog = each.equals(node.resolve("node.log"));
      if (!isLog && !each.equals(node)) {
        Files.deleteIfExists(each);
      }
    }
  }
}
