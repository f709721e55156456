package dev.palisade.test;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URISyntaxException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.CodeSource;
import java.util.Comparator;
import java.util.Enumeration;
import java.util.List;
import java.util.Objects;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.Stream;

/**
 * The class path of the server. Its archives are inside this library's own, where they cannot clash
 * with the versions that the application uses. The first test unpacks them into the user's cache.
 */
final class ServerFiles {
  private static final String INSIDE = "palisade-server/";

  private ServerFiles() {}

  /** The options of Java for the process that steers the nodes; it gives them the product alone. */
  static List<String> options() throws IOException {
    Path home = unpacked(ownArchive());
    String product = home.resolve("lib/palisade-cli-server.jar").toString();
    String tools = home.resolve("lib/tools") + File.separator + "*";
    return List.of("-Dpalisade.home=" + home, "-cp", product + File.pathSeparator + tools);
  }

  private static Path ownArchive() throws IOException {
    CodeSource source = ServerFiles.class.getProtectionDomain().getCodeSource();
    try {
      return Path.of(Objects.requireNonNull(source, "own archive").getLocation().toURI());
    } catch (URISyntaxException e) {
      throw new IOException("cannot find the archive of palisade-test: " + source, e);
    }
  }

  private static Path unpacked(Path archive) throws IOException {
    if (!Files.isRegularFile(archive)) {
      throw new IOException(archive + " does not contain the server; use the released archive");
    }
    String name =
        archive.getFileName().toString().replaceFirst("\\.jar$", "")
            + "-"
            + Long.toHexString(Files.size(archive) * 31 + lastChange(archive));
    Path home = cache().resolve(name);
    if (Files.isDirectory(home)) {
      return home;
    }
    Path fresh = Files.createTempDirectory(Files.createDirectories(cache()), "unpacking-");
    try {
      unpack(archive, fresh);
      Files.move(fresh, home);
    } catch (FileAlreadyExistsException another) {
      remove(fresh); // Another test has unpacked it meanwhile.
    } catch (IOException e) {
      remove(fresh);
      if (!Files.isDirectory(home)) {
        throw e;
      }
    }
    return home;
  }

  private static long lastChange(Path archive) throws IOException {
    return Files.getLastModifiedTime(archive).toMillis();
  }

  private static Path cache() {
    String chosen = System.getenv("XDG_CACHE_HOME");
    Path base =
        chosen == null || chosen.isEmpty()
            ? Path.of(System.getProperty("user.home"), ".cache")
            : Path.of(chosen);
    return base.resolve("palisade");
  }

  private static void unpack(Path archive, Path into) throws IOException {
    boolean found = false;
    try (JarFile jar = new JarFile(archive.toFile())) {
      for (Enumeration<JarEntry> all = jar.entries(); all.hasMoreElements(); ) {
        JarEntry entry = all.nextElement();
        Path file = into.resolve(entry.getName().replaceFirst("^" + INSIDE, "")).normalize();
        if (entry.isDirectory() || !entry.getName().startsWith(INSIDE) || !file.startsWith(into)) {
          continue;
        }
        Files.createDirectories(Objects.requireNonNull(file.getParent()));
        try (InputStream in = jar.getInputStream(entry)) {
          Files.copy(in, file);
        }
        found = true;
      }
    }
    if (!found) {
      throw new IOException(archive + " does not contain the server; use the released archive");
    }
  }

  private static void remove(Path folder) throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }
}
