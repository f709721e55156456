package dev.palisade.compatibility.programs;

import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.model.AccessModifier;
import japicmp.model.JApiBehavior;
import japicmp.model.JApiClass;
import japicmp.model.JApiCompatibility;
import japicmp.model.JApiCompatibilityChange;
import japicmp.model.JApiCompatibilityChangeType;
import japicmp.model.JApiMethod;
import japicmp.model.JApiParameter;
import java.io.IOException;
import java.lang.classfile.ClassModel;
import java.lang.reflect.AccessFlag;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The Java libraries of one version. Finds, with japicmp, the changes after which a program no
 * longer links or no longer compiles.
 *
 * @param artifacts by artifact id
 */
record JavaApi(Map<String, Signatures> artifacts) {
  private static final String SUFFIX = ".jar.gz";

  /** The major version of a class file is this much larger than the version of its Java. */
  private static final int CLASS_FILE_OFFSET = 44;

  /** The artifacts in the BOM of a checkout. */
  static JavaApi of(Checkout checkout) throws IOException {
    SortedMap<String, Signatures> artifacts = new TreeMap<>();
    for (String artifact : checkout.offeredArtifacts()) {
      artifacts.put(artifact, Signatures.of(checkout.jar(artifact)));
    }
    return new JavaApi(artifacts);
  }

  /** Reads what {@link #write} wrote. */
  static JavaApi read(Path folder) throws IOException {
    SortedMap<String, Signatures> artifacts = new TreeMap<>();
    try (Stream<Path> files = Files.list(folder)) {
      for (Path file : files.toList()) {
        artifacts.put(file.getFileName().toString().replace(SUFFIX, ""), Signatures.read(file));
      }
    }
    return new JavaApi(artifacts);
  }

  void write(Path folder) throws IOException {
    Files.createDirectories(folder);
    for (Map.Entry<String, Signatures> artifact : artifacts.entrySet()) {
      artifact.getValue().write(folder.resolve(artifact.getKey() + SUFFIX));
    }
  }

  /**
   * What breaks for programs of this version when they get a later one, one line for each.
   *
   * @param shown the types that count; see {@link ShownTypes}
   * @param scratch an empty folder
   */
  SortedSet<String> breaksIn(JavaApi later, Collection<String> shown, Path scratch)
      throws IOException {
    JarArchiveComparatorOptions options = new JarArchiveComparatorOptions();
    options.setAccessModifier(AccessModifier.PROTECTED);
    options.setNoAnnotations(true);
    // A record has only the relocated classes that are supertypes, and not their exceptions.
    options
        .getIgnoreMissingClasses()
        .setIgnoreMissingClassRegularExpression(
            List.of(Pattern.compile("dev\\.palisade\\.shaded\\..*")));
    // Supertypes from other projects come from the class path of the tests.
    options.setClassPathMode(JarArchiveComparatorOptions.ClassPathMode.TWO_SEPARATE_CLASSPATHS);
    options.setOldClassPath(classPath(scratch.resolve("earlier")));
    options.setNewClassPath(later.classPath(scratch.resolve("later")));
    SortedSet<String> breaks = new TreeSet<>();
    for (Map.Entry<String, Signatures> artifact : artifacts.entrySet()) {
      String id = artifact.getKey();
      Signatures before = artifact.getValue();
      Signatures after = later.artifacts.get(id);
      if (after == null) {
        breaks.add(id + ": no longer in the BOM");
        continue;
      }
      // The other classes are on the class paths, and most are unchanged.
      JApiCmpArchive changedFrom = archive(id, before.affectedBy(after));
      JApiCmpArchive changedTo = archive(id, after.affectedBy(before));
      for (JApiClass type : new JarArchiveComparator(options).compare(changedFrom, changedTo)) {
        if (shown.contains(type.getFullyQualifiedName())) {
          breaksOf(type, before, after).forEach(each -> breaks.add(id + ": " + each));
        }
      }
    }
    return breaks;
  }

  private List<String> classPath(Path folder) throws IOException {
    Files.createDirectories(folder);
    List<String> jars = new ArrayList<>();
    for (Map.Entry<String, Signatures> artifact : artifacts.entrySet()) {
      Path jar = folder.resolve(artifact.getKey() + ".jar");
      jars.add(Files.write(jar, artifact.getValue().jar()).toString());
    }
    return jars;
  }

  private static JApiCmpArchive archive(String id, Signatures signatures) throws IOException {
    return new JApiCmpArchive(signatures.jar(), "0.0.0", id);
  }

  private static List<String> breaksOf(JApiClass type, Signatures before, Signatures after) {
    String name = type.getFullyQualifiedName();
    if (!before.offers(name)) {
      return List.of();
    }
    if (!after.offers(name)) {
      return List.of(name + ": removed, or no longer public");
    }
    ClassModel earlier = before.find(name).orElseThrow();
    List<String> breaks = new ArrayList<>();
    ClassModel later = after.find(name).orElseThrow();
    ClassFileBreaks.between(earlier, later).forEach(each -> breaks.add(name + each));
    int needed = later.majorVersion();
    if (needed > earlier.majorVersion()) {
      breaks.add("now needs Java " + (needed - CLASS_FILE_OFFSET));
    }
    parts(type)
        .forEach(
            (label, parts) ->
                parts.stream()
                    .flatMap(part -> part.getCompatibilityChanges().stream())
                    .filter(change -> isBreak(change, earlier))
                    .forEach(change -> breaks.add(name + label + ": " + change.getType())));
    return breaks;
  }

  /** Everything in a type that japicmp judges, by what follows the type's name in a message. */
  private static Map<String, List<JApiCompatibility>> parts(JApiClass type) {
    Map<String, List<JApiCompatibility>> parts = new TreeMap<>();
    parts.put("", List.of(type, type.getSuperclass()));
    type.getInterfaces()
        .forEach(each -> parts.put(" as " + each.getFullyQualifiedName(), List.of(each)));
    type.getFields().forEach(field -> parts.put("." + field.getName(), List.of(field)));
    Stream.concat(type.getConstructors().stream(), type.getMethods().stream())
        .forEach(
            member -> {
              List<JApiCompatibility> own =
                  parts.computeIfAbsent(label(member), _ -> new ArrayList<>());
              own.add(member);
              own.addAll(member.getParameters());
              if (member instanceof JApiMethod method) {
                own.add(method.getReturnType());
              }
            });
    return parts;
  }

  private static String label(JApiBehavior member) {
    return member.getParameters().stream()
        .map(JApiParameter::getType)
        .map(type -> type.substring(type.lastIndexOf('.') + 1))
        .collect(
            Collectors.joining(
                ", ", member instanceof JApiMethod ? "." + member.getName() + "(" : "(", ")"));
  }

  private static boolean isBreak(JApiCompatibilityChange change, ClassModel type) {
    if (change.getType() == JApiCompatibilityChangeType.METHOD_ADDED_TO_INTERFACE) {
      return mayBeImplemented(type);
    }
    if (change.getType() == JApiCompatibilityChangeType.METHOD_ABSTRACT_ADDED_TO_CLASS
        && type.flags().has(AccessFlag.ANNOTATION)) {
      return false; // Only without a default, which ClassFileBreaks reports.
    }
    return !change.isBinaryCompatible() || !change.isSourceCompatible();
  }

  /**
   * Each new field of a message adds methods to an interface that only generated code implements.
   */
  private static boolean mayBeImplemented(ClassModel type) {
    boolean isOfAMessage =
        type.interfaces().stream()
            .anyMatch(parent -> parent.asInternalName().endsWith("protobuf/MessageOrBuilder"));
    return !isOfAMessage && !ClassFileBreaks.isSealed(type);
  }
}
