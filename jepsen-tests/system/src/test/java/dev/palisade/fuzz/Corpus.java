package dev.palisade.fuzz;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Kept inputs of a target: a line of Base64 for each, the shortest first. */
record Corpus(Path file) {
  private static final Path FOLDER = Path.of("corpus");

  /** The inputs that once broke a promise. A search only adds to them. */
  static Corpus findingsOf(Target target) {
    return new Corpus(FOLDER.resolve(target.key() + "-findings.txt"));
  }

  /** Both kinds of inputs. */
  static List<byte[]> allOf(Target target) throws IOException {
    List<byte[]> all = new ArrayList<>(findingsOf(target).read());
    all.addAll(of(target).read());
    return all;
  }

  /** The inputs that reach different code. A search replaces them. */
  static Corpus of(Target target) {
    return new Corpus(FOLDER.resolve(target.key() + ".txt"));
  }

  /** Empty if nothing is kept. */
  List<byte[]> read() throws IOException {
    if (!Files.exists(file)) {
      return List.of();
    }
    return Files.readAllLines(file).stream().map(Base64.getDecoder()::decode).toList();
  }

  /**
   * Keeps these inputs instead, up to a total size.
   *
   * @param mostBytes of the file; the longest inputs are left out if it would be larger
   */
  void replace(List<byte[]> inputs, int mostBytes) throws IOException {
    Set<String> lines = new LinkedHashSet<>();
    int bytes = 0;
    for (byte[] input : sorted(inputs)) {
      String line = Base64.getEncoder().encodeToString(input);
      bytes += line.length() + 1;
      if (bytes > mostBytes) {
        break;
      }
      lines.add(line);
    }
    Files.createDirectories(FOLDER);
    Files.write(file, lines);
  }

  /** Keeps one more. */
  void add(byte[] input) throws IOException {
    List<byte[]> all = new ArrayList<>(read());
    all.add(input);
    replace(all, Integer.MAX_VALUE);
  }

  private static List<byte[]> sorted(List<byte[]> inputs) {
    List<byte[]> sorted = new ArrayList<>(inputs);
    sorted.sort(
        Comparator.<byte[]>comparingInt(input -> input.length)
            .thenComparing(input -> Base64.getEncoder().encodeToString(input)));
    return sorted;
  }
}
