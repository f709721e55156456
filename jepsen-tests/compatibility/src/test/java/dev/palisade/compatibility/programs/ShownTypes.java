package dev.palisade.compatibility.programs;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.lang.classfile.ClassModel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the Java types that a manual promises: those that its code names, and all that a program
 * reaches from them through signatures, nested types, sealed types and exceptions.
 */
final class ShownTypes {
  /** In the records of a release; one binary name a line. */
  static final String FILE = "manual/types.txt";

  private static final Pattern CODE = Pattern.compile("(?s)```java.*?```|```.*?```|`[^`\n]+`");
  private static final Pattern WORD = Pattern.compile("\\w+");
  private static final Pattern TYPE = Pattern.compile("dev/palisade/[\\w/$]+");

  /** The pages for users; two pages of the internals describe the checker's library. */
  private static final Pattern FOR_USERS =
      Pattern.compile(
          "README\\.md|docs/(?!internals/).*\\.(md|java)|docs/internals/(checker|isolation)\\.md");

  private ShownTypes() {}

  /** The words in the code of the manual in this folder. */
  static Set<String> wordsOf(Path root) throws IOException {
    Set<String> words = new HashSet<>();
    try (Stream<Path> docs = Files.walk(root.resolve("docs"))) {
      for (Path file : Stream.concat(Stream.of(root.resolve("README.md")), docs).toList()) {
        if (FOR_USERS.matcher(root.relativize(file).toString()).matches()) {
          String text = Files.readString(file);
          Stream<String> code =
              file.toString().endsWith(".java")
                  ? Stream.of(text)
                  : matches(CODE, text)
                      .filter(each -> each.startsWith("```java") || !each.startsWith("```"));
          code.flatMap(each -> matches(WORD, each)).forEach(words::add);
        }
      }
    }
    return words;
  }

  /** The binary names of the types that a manual with these words shows. */
  static SortedSet<String> in(Collection<Signatures> libraries, Set<String> words) {
    Map<String, Signatures> homes = new TreeMap<>();
    libraries.forEach(each -> each.offered().forEach(type -> homes.putIfAbsent(type, each)));
    ArrayDeque<String> open = new ArrayDeque<>();
    homes.keySet().stream()
        .filter(type -> words.contains(type.substring(type.lastIndexOf('.') + 1)))
        .forEach(open::add);
    SortedSet<String> shown = new TreeSet<>();
    while (!open.isEmpty()) {
      String type = open.remove();
      if (homes.containsKey(type) && shown.add(type)) {
        matches(TYPE, new String(homes.get(type).bytesOf(type), ISO_8859_1))
            .forEach(name -> open.add(name.replace('/', '.')));
        homes.forEach(
            (other, home) -> {
              if (other.startsWith(type + "$")
                  || (type.endsWith("Exception") && extend(home.find(other).orElseThrow(), type))) {
                open.add(other);
              }
            });
      }
    }
    return shown;
  }

  private static boolean extend(ClassModel model, String parent) {
    return model
        .superclass()
        .filter(each -> each.asInternalName().equals(parent.replace('.', '/')))
        .isPresent();
  }

  static void write(SortedSet<String> types, Path programs) throws IOException {
    Files.createDirectories(programs.resolve(FILE).getParent());
    Files.write(programs.resolve(FILE), types);
  }

  static List<String> read(Path programs) throws IOException {
    return Files.readAllLines(programs.resolve(FILE));
  }

  private static Stream<String> matches(Pattern pattern, String text) {
    return pattern.matcher(text).results().map(MatchResult::group);
  }
}
