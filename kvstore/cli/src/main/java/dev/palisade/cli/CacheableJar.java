package dev.palisade.cli;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassFileVersion;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeTransform;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/**
 * Copies the classes of a library for Java 5 in the format of Java 7, with the same instructions.
 * The cache of JDK 25 takes no class without stack maps, and none that is verified against one.
 */
final class CacheableJar {
  private CacheableJar() {}

  /** The library must be on the class path. The copy gets its time, which the cache compares. */
  static void copy(Path library, Path target) throws IOException {
    ClassFile format =
        ClassFile.of(
            ClassFile.StackMapsOption.GENERATE_STACK_MAPS,
            ClassFile.ClassHierarchyResolverOption.of(
                ClassHierarchyResolver.ofClassLoading(ClassLoader.getSystemClassLoader())));
    ClassTransform newer =
        ClassTransform.transformingMethodBodies(CodeTransform.ACCEPT_ALL)
            .andThen(
                (copy, part) ->
                    copy.with(part instanceof ClassFileVersion old ? raised(old) : part));
    try (ZipInputStream in = new ZipInputStream(Files.newInputStream(library));
        ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(target))) {
      for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
        if (entry.getName().endsWith(".class") && !entry.getName().startsWith("META-INF/")) {
          ZipEntry same = new ZipEntry(entry.getName());
          same.setTimeLocal(entry.getTimeLocal());
          out.putNextEntry(same);
          out.write(format.transformClass(format.parse(in.readAllBytes()), newer));
        }
      }
    }
    Files.setLastModifiedTime(target, Files.getLastModifiedTime(library));
  }

  private static ClassFileVersion raised(ClassFileVersion version) {
    return ClassFileVersion.of(Math.max(version.majorVersion(), ClassFile.JAVA_7_VERSION), 0);
  }
}
