package dev.palisade.harness.internal.programs;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Finds programs on this machine. */
public final class Programs {
  private Programs() {}

  /** The path of a program, searched for in {@code PATH} and in the directories for root. */
  public static Optional<Path> find(String name) {
    String path = System.getenv("PATH") + File.pathSeparator + "/usr/sbin" + File.pathSeparator;
    for (String each : (path + "/sbin").split(File.pathSeparator, -1)) {
      Path program = Path.of(each).resolve(name);
      if (!each.isBlank() && Files.isExecutable(program)) {
        return Optional.of(program);
      }
    }
    return Optional.empty();
  }
}
