package dev.palisade.system.repository;

import dev.palisade.cli.Repository;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The text of this repository: its Java sources, documents and modules, by their path from the top.
 *
 * @param java the sources of all modules
 * @param types names of all types and messages that are declared here, nested ones too
 * @param modules what each module needs, itself included
 */
public record SourceTree(
    TreeMap<String, String> java, Set<String> types, TreeMap<String, Set<String>> modules) {
  private static final Pattern TYPE =
      Pattern.compile("\\b(?:class|record|interface|enum|message) ([A-Z]\\w*)");
  private static final Pattern ARTIFACT =
      Pattern.compile("<artifactId>(palisade-[a-z-]+)</artifactId>");
  private static final List<String> ROOMS =
      List.of("raft", "kvstore", "jepsen-tests", "proto", "docs/examples/java");

  private static @Nullable SourceTree known;

  /** Reads it once for all tests, which must not change it. */
  public static synchronized SourceTree read() throws IOException {
    if (known == null) {
      known = readFiles();
    }
    return known;
  }

  private static SourceTree readFiles() throws IOException {
    TreeMap<String, String> java = new TreeMap<>();
    Set<String> types = new TreeSet<>();
    TreeMap<String, String> poms = new TreeMap<>();
    for (String room : ROOMS) {
      for (Path file : files(Repository.root().resolve(room))) {
        String path = Repository.root().relativize(file).toString();
        if (path.endsWith(".java") || path.endsWith(".proto")) {
          String text = Files.readString(file);
          TYPE.matcher(text).results().forEach(type -> types.add(type.group(1)));
          if (path.endsWith(".java")) {
            java.put(path, text);
          }
        } else if (path.endsWith("/pom.xml")) {
          poms.put(path.substring(0, path.length() - "/pom.xml".length()), Files.readString(file));
        }
      }
    }
    return new SourceTree(java, types, modules(poms));
  }

  private static List<Path> files(Path folder) throws IOException {
    List<Path> found = new ArrayList<>();
    try (Stream<Path> inside = Files.list(folder)) {
      for (Path path : inside.sorted().toList()) {
        if (!Files.isDirectory(path)) {
          found.add(path);
        } else if (!path.endsWith("target")) {
          found.addAll(files(path));
        }
      }
    }
    return found;
  }

  private static TreeMap<String, Set<String>> modules(TreeMap<String, String> poms) {
    TreeMap<String, String> folders = new TreeMap<>();
    TreeMap<String, List<String>> named = new TreeMap<>();
    poms.forEach(
        (module, pom) -> {
          List<String> artifacts =
              ARTIFACT.matcher(pom).results().map(found -> found.group(1)).toList();
          folders.put(artifacts.get(1), module); // The first is the parent.
          named.put(module, artifacts.subList(1, artifacts.size()));
        });
    TreeMap<String, Set<String>> needed = new TreeMap<>();
    for (String module : poms.keySet()) {
      Set<String> all = new TreeSet<>();
      List<String> next = new ArrayList<>(List.of(module));
      while (!next.isEmpty()) {
        String each = next.removeLast();
        if (all.add(each)) {
          named.getOrDefault(each, List.of()).stream()
              .filter(folders::containsKey)
              .map(folders::get)
              .forEach(next::add);
        }
      }
      needed.put(module, all);
    }
    return needed;
  }

  /** The documents for people: README, CONTRIBUTING, CHANGELOG, and all below docs. */
  static TreeMap<String, String> documents() throws IOException {
    TreeMap<String, String> documents = new TreeMap<>();
    try (Stream<Path> top = Files.list(Repository.root());
        Stream<Path> docs = Files.walk(Repository.root().resolve("docs"))) {
      Stream.concat(top, docs)
          .filter(path -> path.toString().endsWith(".md"))
          .forEach(
              path -> documents.put(Repository.root().relativize(path).toString(), text(path)));
    }
    return documents;
  }

  private static String text(Path path) {
    try {
      return Files.readString(path);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Whether a class of tests has this name, in one of these modules. */
  boolean hasTest(String name, Set<String> within) {
    return java.entrySet().stream()
        .filter(source -> source.getKey().endsWith("/" + name + ".java"))
        .filter(source -> within.stream().anyMatch(in -> source.getKey().startsWith(in + "/")))
        .anyMatch(source -> source.getValue().matches("(?s).*@(Parameterized)?Test\\b.*"));
  }
}
