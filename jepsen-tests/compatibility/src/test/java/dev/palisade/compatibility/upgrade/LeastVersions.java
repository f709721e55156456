package dev.palisade.compatibility.upgrade;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.regex.Pattern;

/** The oldest versions of other libraries that the client works with, as its manual states them. */
final class LeastVersions {
  static final Comparator<String> OLDEST_FIRST =
      Comparator.comparing(LeastVersions::numbers, Arrays::compare);

  private static final Path MANUAL = Path.of("../../docs/build/client.md");

  private LeastVersions() {}

  /** The version in the row of the manual's table that begins with this name. */
  static String of(String library) throws IOException {
    return find("\\| " + library + " \\| ([\\d.]+) \\|", MANUAL);
  }

  /** The first group of the first match in a file. */
  static String find(String regex, Path file) throws IOException {
    return Pattern.compile(regex)
        .matcher(Files.readString(file))
        .results()
        .findFirst()
        .orElseThrow(() -> new IOException("nothing in " + file + " matches " + regex))
        .group(1);
  }

  private static int[] numbers(String version) {
    return Arrays.stream(version.split("\\.")).mapToInt(Integer::parseInt).toArray();
  }
}
