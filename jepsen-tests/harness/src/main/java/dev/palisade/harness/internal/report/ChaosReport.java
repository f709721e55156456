package dev.palisade.harness.internal.report;

import dev.palisade.checker.history.MalformedHistoryException;
import dev.palisade.checker.internal.json.JsonText;
import dev.palisade.harness.json.JsonFields;
import dev.palisade.harness.json.JsonLines;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Draws a run as one self-contained HTML page: its verdict, its faults, and what clients, nodes and
 * fences did, on a common time axis. Reads the run's files line by line; half a million operations
 * make a page of about ten megabytes. Stateless; thread-safe for different directories.
 */
public final class ChaosReport {
  /** The name of the page in the run's directory. */
  public static final String FILE = "report.html";

  private ChaosReport() {}

  /**
   * Writes {@link #FILE} into the directory, replacing an older one. An interrupted run is drawn as
   * far as its files go.
   *
   * @param directory of one run, with {@code run.json}
   * @return the path of the page
   * @throws IOException if there is no {@code run.json}, or a file cannot be read, written or
   *     parsed; the message names it
   */
  public static Path write(Path directory) throws IOException {
    Path runFile = directory.resolve("run.json");
    if (!Files.exists(runFile)) {
      throw new IOException(directory + " has no run.json; pass the directory of one run");
    }
    JsonFields run = object(runFile);
    JsonFields results = object(directory.resolve("results.json"));
    Operations operations = new Operations();
    JsonLines.read(directory.resolve("history.jsonl"), operations::accept);
    FaultBands faults = new FaultBands();
    JsonLines.read(directory.resolve("faults.jsonl"), faults::accept);
    NodeStrips nodes = new NodeStrips();
    JsonLines.read(directory.resolve("nodes.jsonl"), nodes::accept);

    Map<String, @Nullable Object> data = new LinkedHashMap<>();
    data.put("directory", directory.toAbsolutePath().normalize().getFileName().toString());
    data.put("run", run.fields());
    data.put("results", withoutChecks(results));
    data.put("checks", new ChecksShown(directory).data(results));
    long last = Math.max(operations.lastNanos(), Math.max(faults.lastNanos(), nodes.lastNanos()));
    data.put("end", RunTime.ticks(last));
    data.put("faults", faults.data());
    data.put("nodes", nodes.data());
    data.put("fences", operations.fences());
    data.put("operations", operations.data());

    Path page = directory.resolve(FILE);
    Path made = directory.resolve(FILE + ".part");
    try (Writer out = Files.newBufferedWriter(made)) {
      // A value that holds "</script>" must not end the script.
      PageTemplate.write(out, JsonText.of(data).replace("</", "<\\/"));
    }
    return Files.move(made, page, StandardCopyOption.REPLACE_EXISTING);
  }

  /** The object in a file; without fields if the file does not exist. */
  private static JsonFields object(Path file) throws IOException {
    if (!Files.exists(file)) {
      return new JsonFields(Map.of());
    }
    try {
      return JsonFields.parse(Files.readString(file), 1);
    } catch (MalformedHistoryException e) {
      throw new IOException(file + ", " + e.getMessage(), e);
    }
  }

  private static Map<Object, @Nullable Object> withoutChecks(JsonFields results) {
    Map<Object, @Nullable Object> rest = new LinkedHashMap<>(results.fields());
    rest.remove("checks");
    return rest;
  }
}
