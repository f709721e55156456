package dev.palisade.lint;

import com.sun.source.util.JavacTask;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import javax.tools.Diagnostic;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.StandardJavaFileManager;
import javax.tools.StandardLocation;
import javax.tools.ToolProvider;

/**
 * The sources of one compilation of a module that Maven has built.
 *
 * @param kind {@code main} or {@code test}
 */
record Sources(Path module, String kind) {
  /** With {@code -Dlint.advice}, Error Prone also prints its warnings, and takes twice as long. */
  private static final boolean ADVISES = Boolean.getBoolean("lint.advice");

  Path folder() {
    return module.resolve("src/" + kind + "/java");
  }

  /** What Error Prone, and NullAway in main sources, refuse. */
  List<String> errors() throws IOException {
    Path passed = module.resolve("target/lint-passed-" + kind);
    if (!ADVISES && isNewerThanAllInput(passed)) {
      return List.of();
    }
    List<String> errors = analyze();
    if (errors.isEmpty()) {
      Files.writeString(passed, "");
    }
    return errors;
  }

  /** The classes count too, because Maven writes them again if a module that they need changes. */
  private boolean isNewerThanAllInput(Path mark) throws IOException {
    long marked = mark.toFile().lastModified();
    Path classes = module.resolve(isMain() ? "target/classes" : "target/test-classes");
    return Stream.of(
            filesIn(folder(), ".java"),
            filesIn(classes, ".class"),
            filesIn(Path.of("src"), ".java"),
            List.of(Path.of("../../pom.xml")))
        .flatMap(List::stream)
        .allMatch(input -> input.toFile().lastModified() < marked);
  }

  private List<String> analyze() throws IOException {
    JavaCompiler javac = ToolProvider.getSystemJavaCompiler();
    DiagnosticCollector<JavaFileObject> found = new DiagnosticCollector<>();
    try (StandardJavaFileManager files =
        javac.getStandardFileManager(found, Locale.ROOT, StandardCharsets.UTF_8)) {
      files.setLocation(StandardLocation.SOURCE_PATH, List.of());
      // Error Prone looks for NullAway only if this path is set. It then finds this JVM's own copy.
      files.setLocation(StandardLocation.ANNOTATION_PROCESSOR_PATH, List.of());
      Iterable<? extends JavaFileObject> sources =
          files.getJavaFileObjectsFromPaths(filesIn(folder(), ".java"));
      ((JavacTask) javac.getTask(null, files, found, options(), null, sources)).analyze();
    }
    if (ADVISES) {
      found.getDiagnostics().forEach(System.out::println);
    }
    return found.getDiagnostics().stream()
        .filter(each -> each.getKind() == Diagnostic.Kind.ERROR)
        .map(Object::toString)
        .toList();
  }

  private List<String> options() throws IOException {
    return List.of(
        "-proc:none",
        "-XDcompilePolicy=simple",
        "--should-stop=ifError=FLOW",
        "-XDaddTypeAnnotationsToSymbol=true",
        String.join(
            " ",
            "-Xplugin:ErrorProne",
            isMain() ? "-Xep:NullAway:ERROR" : "-Xep:NullAway:OFF",
            "-XepOpt:NullAway:OnlyNullMarked=true -XepOpt:NullAway:JSpecifyMode=true",
            ADVISES
                ? "-Xep:MissingSummary:OFF -Xep:InvalidBlockTag:OFF"
                : "-XepDisableAllWarnings"),
        "-classpath",
        String.join(
            File.pathSeparator,
            module.resolve("target/classes").toString(),
            module.resolve("target/test-classes").toString(),
            Files.readString(module.resolve("target/class-path"))));
  }

  private boolean isMain() {
    return kind.equals("main");
  }

  private static List<Path> filesIn(Path folder, String suffix) throws IOException {
    try (Stream<Path> all = Files.walk(folder)) {
      return all.filter(file -> file.toString().endsWith(suffix)).sorted().toList();
    }
  }
}
