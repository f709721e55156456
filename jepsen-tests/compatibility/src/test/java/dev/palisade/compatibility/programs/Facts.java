package dev.palisade.compatibility.programs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * What a version offers, as sorted lines such as {@code palisade put --lease: takes 1}.
 *
 * <p>Each line of an earlier version must still hold in a later one. New lines are additions, with
 * one exception: {@code OWNER: requires SOMETHING} breaks those who used OWNER before. For the same
 * reason, such a line may go.
 */
record Facts(SortedSet<String> lines) {
  private static final String REQUIRES = ": requires ";

  static Facts of(Collection<String> lines) {
    return new Facts(new TreeSet<>(lines));
  }

  /** Reads a file; lines that begin with # are comments. */
  static Facts read(Path file) throws IOException {
    return of(Files.readAllLines(file).stream().filter(line -> !line.startsWith("#")).toList());
  }

  /** The fact that nobody can use {@code owner} without this. The owner must be a line too. */
  static String requirement(String owner, String required) {
    return owner + REQUIRES + required;
  }

  void write(Path file) throws IOException {
    Files.writeString(file, String.join("\n", lines) + "\n");
  }

  /** What breaks for users of this version when they get a later one, one line for each. */
  SortedSet<String> breaksIn(Facts later) {
    SortedSet<String> breaks = new TreeSet<>();
    List<String> lost = without(later);
    for (String line : lost) {
      boolean isOptionOfLostCommand = line.contains(" -") && lost.contains(line.split(" -", 2)[0]);
      if (!line.contains(REQUIRES) && !isOptionOfLostCommand) {
        breaks.add("lost: " + line);
      }
    }
    for (String line : later.without(this)) {
      if (line.contains(REQUIRES) && lines.contains(line.substring(0, line.indexOf(REQUIRES)))) {
        breaks.add("new: " + line);
      }
    }
    return breaks;
  }

  private List<String> without(Facts other) {
    return lines.stream().filter(line -> !other.lines.contains(line)).toList();
  }
}
