package dev.palisade.system.mutants;

import dev.palisade.sim.mutant.Mutant;
import dev.palisade.sim.mutant.MutantCompiler;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Stream;

/**
 * A copy of the folder that the build makes for the launcher, with some classes changed. With
 * {@code -Dpalisade.home}, commands start servers from it, which then lack a safety mechanism. The
 * product does not contain this class.
 */
public final class MutantHome {
  /** The system property with the folder from which a command starts servers. */
  public static final String PROPERTY = "palisade.home";

  private static final String SERVER_JAR = "lib/palisade-cli-server.jar";

  private static final Path ORIGINAL =
      Path.of(System.getProperty(PROPERTY, "../../kvstore/cli/target")).toAbsolutePath();

  private MutantHome() {}

  /** The original folder: {@code lib} contains the class path, {@code native} contains RocksDB. */
  static Path original() {
    return ORIGINAL;
  }

  /**
   * Makes a home in a folder: one jar, whose class path is a directory of the changed classes and
   * then the original jars of a node.
   *
   * @throws IllegalStateException if an edit does not fit the sources, or does not compile
   */
  static Path of(Mutant mutant, Path folder) throws IOException {
    Path changed = folder.resolve("changed");
    for (Map.Entry<String, byte[]> each : MutantCompiler.compile(mutant).entrySet()) {
      Path file = changed.resolve(each.getKey().replace('.', '/') + ".class");
      Files.createDirectories(file.getParent());
      Files.write(file, each.getValue());
    }
    return of(changed, folder);
  }

  /** The same with changed classes from a directory. */
  public static Path of(Path changed, Path folder) throws IOException {
    Path product = ORIGINAL.resolve(SERVER_JAR);
    Manifest manifest = new Manifest();
    manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
    manifest
        .getMainAttributes()
        .put(Attributes.Name.CLASS_PATH, changed.toUri() + " " + product.toUri());
    Files.createDirectories(folder.resolve("lib"));
    new JarOutputStream(Files.newOutputStream(folder.resolve(SERVER_JAR)), manifest).close();
    Path natives = Files.createDirectories(folder.resolve("native"));
    if (Files.exists(ORIGINAL.resolve("native"))) {
      try (Stream<Path> libraries = Files.list(ORIGINAL.resolve("native"))) {
        for (Path each : libraries.toList()) {
          Files.copy(each, natives.resolve(each.getFileName()));
        }
      }
    }
    return folder;
  }
}
