import com.google.googlejavaformat.java.Formatter;
import com.google.googlejavaformat.java.FormatterException;
import com.google.googlejavaformat.java.ImportOrderer;
import com.google.googlejavaformat.java.JavaFormatterOptions;
import com.google.googlejavaformat.java.RemoveUnusedImports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Checks or rewrites the format of every Java source below a folder, with google-java-format on the
 * class path: {@code java -cp google-java-format.jar FormatSources.java check|write FOLDER}.
 */
public final class FormatSources {
  private FormatSources() {}

  public static void main(String[] arguments) throws Exception {
    boolean write = arguments[0].equals("write");
    Path root = Path.of(arguments[1]);
    List<Path> wrong = sources(root).parallelStream().filter(FormatSources::isUnformatted).toList();
    for (Path source : wrong) {
      System.err.println((write ? "formatted " : "not formatted: ") + root.relativize(source));
      if (write) {
        Files.writeString(source, formatted(Files.readString(source)));
      }
    }
    if (!wrong.isEmpty() && !write) {
      System.err.println(wrong.size() + " source(s) not formatted; run ./scripts/format");
      System.exit(1);
    }
  }

  private static boolean isUnformatted(Path source) {
    try {
      String text = Files.readString(source);
      return !text.equals(formatted(text));
    } catch (IOException | FormatterException e) {
      throw new IllegalStateException("cannot format " + source + ": " + e.getMessage(), e);
    }
  }

  private static String formatted(String source) throws FormatterException {
    String ordered = ImportOrderer.reorderImports(source, JavaFormatterOptions.Style.GOOGLE);
    return new Formatter().formatSource(RemoveUnusedImports.removeUnusedImports(ordered));
  }

  private static List<Path> sources(Path root) throws IOException {
    try (Stream<Path> all = Files.walk(root)) {
      return all.filter(path -> path.toString().endsWith(".java"))
          .filter(path -> !("/" + root.relativize(path)).contains("/target/"))
          .sorted()
          .toList();
    }
  }
}
