package dev.palisade.compatibility.upgrade;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/** Finds what a jar uses and a class path lacks, also on paths that no test takes. */
final class Linkage implements AutoCloseable {
  private final URLClassLoader classPath;
  private final Map<String, Optional<ClassModel>> classes = new HashMap<>();

  Linkage(List<Path> jars) throws IOException {
    URL[] urls = new URL[jars.size()];
    for (int i = 0; i < urls.length; i++) {
      urls[i] = jars.get(i).toUri().toURL();
    }
    classPath = new URLClassLoader(urls, ClassLoader.getPlatformClassLoader());
  }

  /**
   * The missing classes, methods and fields, each with the class that uses it.
   *
   * @param packages the start of the names that count, such as {@code io/netty/}
   */
  SortedSet<String> missingFor(Path jar, String packages) throws IOException {
    SortedSet<String> missing = new TreeSet<>();
    try (ZipFile archive = new ZipFile(jar.toFile())) {
      for (String file : archive.stream().map(ZipEntry::getName).toList()) {
        if (file.endsWith(".class")) {
          ClassModel user = find(file.replaceFirst("\\.class$", "")).orElseThrow();
          for (PoolEntry entry : user.constantPool()) {
            missing(entry)
                .filter(name -> name.startsWith(packages))
                .ifPresent(name -> missing.add(name + " for " + file));
          }
        }
      }
    }
    return missing;
  }

  private Optional<String> missing(PoolEntry entry) {
    if (entry instanceof ClassEntry type && !isArray(type)) {
      return Optional.of(type.asInternalName()).filter(name -> find(name).isEmpty());
    }
    if (entry instanceof MemberRefEntry member
        && !isArray(member.owner())
        && !has(member.owner(), member)) {
      return Optional.of(member.owner().asInternalName() + "." + member.name() + member.type());
    }
    return Optional.empty();
  }

  private static boolean isArray(ClassEntry type) {
    return type.asInternalName().startsWith("[");
  }

  private boolean has(ClassEntry owner, MemberRefEntry member) {
    return find(owner.asInternalName())
        .filter(type -> declares(type, member) || inherits(type, member))
        .isPresent();
  }

  private boolean inherits(ClassModel type, MemberRefEntry member) {
    return !member.name().equalsString("<init>")
        && Stream.concat(type.superclass().stream(), type.interfaces().stream())
            .anyMatch(parent -> has(parent, member));
  }

  private static boolean declares(ClassModel type, MemberRefEntry member) {
    String name = member.name().stringValue();
    String descriptor = member.type().stringValue();
    return type.methods().stream()
            .filter(method -> method.methodName().equalsString(name))
            .anyMatch(method -> method.methodType().equalsString(descriptor))
        || type.fields().stream()
            .filter(field -> field.fieldName().equalsString(name))
            .anyMatch(field -> field.fieldType().equalsString(descriptor));
  }

  private Optional<ClassModel> find(String name) {
    return classes.computeIfAbsent(name, this::read);
  }

  private Optional<ClassModel> read(String name) {
    try (InputStream in = classPath.getResourceAsStream(name + ".class")) {
      return in == null ? Optional.empty() : Optional.of(ClassFile.of().parse(in.readAllBytes()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() throws IOException {
    classPath.close();
  }
}
