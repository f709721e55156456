package dev.palisade.system.mutants;

import dev.palisade.sim.mutant.Mutant;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A defect in the code that no simulation runs. The format is that of the simulator's {@linkplain
 * Mutant mutants}, with paths from the repository's root and a line that names the test:
 *
 * <pre>
 *   caught by raft/node FileDiskTest#oneDirectoryBelongsToOneProcess
 * </pre>
 *
 * @param module the Maven module of the test
 * @param testClass its simple name
 * @param method of it
 */
record RimMutant(Mutant mutant, String module, String testClass, String method) {
  private static final Path FOLDER = Path.of("src/test/resources/dev/palisade/system/mutants");
  private static final String CAUGHT_BY = "caught by ";

  /** All of them, by name. */
  static List<RimMutant> all() throws IOException {
    try (Stream<Path> files = Files.list(FOLDER)) {
      return files.sorted().map(RimMutant::read).toList();
    }
  }

  private static RimMutant read(Path file) {
    try {
      String text = Files.readString(file);
      String name = file.getFileName().toString().replace(".txt", "");
      String caughtBy =
          text.lines()
              .filter(line -> line.startsWith(CAUGHT_BY))
              .findFirst()
              .orElseThrow(() -> new IllegalStateException(name + " says not what catches it"));
      String[] where = caughtBy.substring(CAUGHT_BY.length()).split("[ #]", 3);
      return new RimMutant(Mutant.parse(name, text), where[0], where[1], where[2]);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * The changed files by their path from the root.
   *
   * @throws IllegalStateException if an edit does not fit the source
   */
  Map<String, String> sources(Path root) throws IOException {
    Map<String, String> sources = new TreeMap<>();
    for (Mutant.Edit edit : mutant.edits()) {
      String source = sources.get(edit.file());
      if (source == null) {
        source = Files.readString(root.resolve(edit.file()));
      }
      sources.put(edit.file(), edit.applyTo(source, mutant.name()));
    }
    return sources;
  }

  /** The source of its test. */
  Path testSource(Path root) throws IOException {
    try (Stream<Path> files = Files.walk(tests(root))) {
      return files.filter(file -> file.endsWith(testClass + ".java")).findFirst().orElseThrow();
    }
  }

  /** The name of the test's class, with its package. */
  String fullTestClass(Path root) throws IOException {
    String file = tests(root).relativize(testSource(root)).toString();
    return file.replace(".java", "").replace(File.separatorChar, '.');
  }

  private Path tests(Path root) {
    return root.resolve(module).resolve("src/test/java");
  }

  /** What {@code mvnw -Dtest} takes. */
  String test() {
    return testClass + "#" + method;
  }

  /** As JUnit shows it. */
  @Override
  public String toString() {
    return mutant.name();
  }
}
