package dev.palisade.compatibility;

import java.io.IOException;
import java.lang.module.ModuleDescriptor.Version;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;

/** The release whose programs must keep working. Of the older ones, only stored data is left. */
public final class NewestRelease {
  private NewestRelease() {}

  /** Its records. */
  public static Path folder() throws IOException {
    try (Stream<Path> folders = Files.list(Path.of("released").toAbsolutePath())) {
      return folders
          .filter(folder -> nameOf(folder).matches("\\d+\\.\\d+\\.\\d+"))
          .max(Comparator.comparing(folder -> Version.parse(nameOf(folder))))
          .orElseThrow();
    }
  }

  private static String nameOf(Path folder) {
    return String.valueOf(folder.getFileName());
  }
}
