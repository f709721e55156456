package dev.palisade.compatibility.libraries;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.compatibility.NewestRelease;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/**
 * Compiles the newest release's programs against its recorded API, and links them with the
 * libraries.
 */
final class ProgramLoader {
  private static final Path UNRELEASED = Path.of("unreleased");
  private static final List<String> TODAY =
      List.of(System.getProperty("java.class.path").split(File.pathSeparator, -1));
  private static final String OUR_JAR = "palisade-[a-z-]+-[0-9.]+(-SNAPSHOT)?\\.jar";

  private ProgramLoader() {}

  /** The cases of the newest release, and of the next one. */
  static List<Program> loadAll(Path scratch) throws IOException, ClassNotFoundException {
    List<Path> releases = new ArrayList<>(List.of(NewestRelease.folder()));
    if (Files.isDirectory(UNRELEASED.resolve("libraries"))) {
      releases.add(UNRELEASED);
    }
    ClassLoader libraries = libraries();
    List<Program> programs = new ArrayList<>();
    for (Path release : releases) {
      String name = release.getFileName().toString();
      assertThat(release.resolve("libraries"))
          .as("the programs of %s; move unreleased/libraries there", name)
          .isNotEmptyDirectory();
      Path classes = Files.createDirectory(scratch.resolve(name));
      List<Path> sources = list(release.resolve("libraries"), ".*\\.java");
      compile(sources, release.equals(UNRELEASED) ? TODAY : apiOf(release, classes), classes);
      ClassLoader loader = loaderOf(List.of(classes.toString()), libraries);
      for (Path source : sources) {
        Class<?> type = loader.loadClass(source.getFileName().toString().replace(".java", ""));
        List<Method> cases =
            Stream.of(type.getMethods())
                .filter(method -> Modifier.isStatic(method.getModifiers()))
                .sorted(Comparator.comparing(Method::getName))
                .toList();
        assertThat(cases).as("public static methods of %s", source).isNotEmpty();
        cases.forEach(method -> programs.add(new Program(name, method)));
      }
    }
    return programs;
  }

  private static List<String> apiOf(Path release, Path folder) throws IOException {
    List<String> classPath = withoutOurLibraries();
    for (Path packed :
        list(
            release.resolve("programs/java"), "(?!.*-shaded|.*-standalone|palisade-test).*\\.gz")) {
      Path jar = folder.resolve(packed.getFileName().toString().replace(".gz", ""));
      RecordedApi.unpack(packed, jar);
      classPath.add(jar.toString());
    }
    return classPath;
  }

  private static void compile(List<Path> sources, List<String> classPath, Path classes) {
    List<String> arguments = new ArrayList<>(List.of("-proc:none", "-d", classes.toString()));
    arguments.addAll(List.of("-cp", String.join(File.pathSeparator, classPath)));
    sources.forEach(source -> arguments.add(source.toString()));
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    int exitCode =
        ToolProvider.getSystemJavaCompiler()
            .run(null, output, output, arguments.toArray(String[]::new));
    assertThat(exitCode).withFailMessage(() -> output.toString(UTF_8)).isZero();
  }

  private static ClassLoader libraries() throws IOException {
    String checkout = System.getProperty("palisade.libraries");
    if (checkout == null) {
      return ProgramLoader.class.getClassLoader();
    }
    List<String> classPath = withoutOurLibraries();
    try (Stream<Path> files = Files.walk(Path.of(checkout), 5)) {
      files
          .map(Path::toString)
          .filter(
              file -> file.matches(".*/target/(?!.*-shaded|.*-standalone|palisade-test)" + OUR_JAR))
          .forEach(classPath::add);
    }
    return loaderOf(classPath, ClassLoader.getPlatformClassLoader());
  }

  private static List<String> withoutOurLibraries() {
    List<String> others = new ArrayList<>(TODAY);
    others.removeIf(
        entry -> entry.isEmpty() || entry.matches(".*/(target/classes|" + OUR_JAR + ")"));
    return others;
  }

  private static ClassLoader loaderOf(List<String> classPath, ClassLoader parent)
      throws IOException {
    List<URL> urls = new ArrayList<>();
    for (String entry : classPath) {
      urls.add(Path.of(entry).toUri().toURL());
    }
    return new URLClassLoader(urls.toArray(URL[]::new), parent);
  }

  private static List<Path> list(Path folder, String names) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.filter(file -> file.getFileName().toString().matches(names)).sorted().toList();
    }
  }
}
