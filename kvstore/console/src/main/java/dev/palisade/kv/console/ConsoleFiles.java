package dev.palisade.kv.console;

import dev.palisade.kv.http.Page;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The files of the console's pages. Ours are resources of this package; the libraries are in their
 * own packages, with their licences.
 */
final class ConsoleFiles {

  private static final Pattern OWN = Pattern.compile("[a-z]+\\.(?:html|css|js|svg)");

  private static final Map<String, String> LIBRARIES =
      Map.of(
          "lib/preact.js", "preact/%s/dist/preact.module.js",
          "lib/uplot.js", "uplot/%s/dist/uPlot.esm.js",
          "lib/uplot.css", "uplot/%s/dist/uPlot.min.css");

  private static final Map<String, String> TYPES =
      Map.of(
          "html", "text/html; charset=utf-8",
          "css", "text/css; charset=utf-8",
          "js", "text/javascript; charset=utf-8",
          "svg", "image/svg+xml");

  private ConsoleFiles() {}

  /** The file with this name; null if there is none. */
  static @Nullable Page find(String name) {
    String library = LIBRARIES.get(name);
    if (library == null && !OWN.matcher(name).matches()) {
      return null;
    }
    String path =
        library == null
            ? "/dev/palisade/kv/console/web/" + name
            : "/META-INF/resources/webjars/" + library.formatted(versionOf(library));
    try (InputStream file = ConsoleFiles.class.getResourceAsStream(path)) {
      String ending = name.substring(name.lastIndexOf('.') + 1).toLowerCase(Locale.ROOT);
      return file == null
          ? null
          : Page.of(200, TYPES.getOrDefault(ending, "text/plain"), file.readAllBytes());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The package says its version, which is also in the paths of its files. */
  private static String versionOf(String library) {
    String name = library.substring(0, library.indexOf('/'));
    Properties properties = new Properties();
    try (InputStream file =
        ConsoleFiles.class.getResourceAsStream(
            "/META-INF/maven/org.webjars.npm/" + name + "/pom.properties")) {
      if (file != null) {
        properties.load(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return properties.getProperty("version", "");
  }
}
