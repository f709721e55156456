package dev.palisade.compatibility.programs;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.classfile.AccessFlags;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassBuilder;
import java.lang.classfile.ClassElement;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeModel;
import java.lang.classfile.FieldModel;
import java.lang.classfile.MethodModel;
import java.lang.classfile.MethodTransform;
import java.lang.classfile.attribute.InnerClassInfo;
import java.lang.classfile.attribute.InnerClassesAttribute;
import java.lang.classfile.attribute.NestMembersAttribute;
import java.lang.classfile.attribute.SourceFileAttribute;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.reflect.AccessFlag;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/**
 * What a library offers: its public types and their supertypes, without code and without private
 * members.
 *
 * <p>On disk it is a jar that is compressed as a whole, which is much smaller than compressing each
 * class. {@code gunzip} and {@code javap} show it. The same library always gives the same jar.
 */
final class Signatures {
  private static final String CLASS = ".class";
  private static final LocalDateTime FIXED_TIME = LocalDateTime.of(2026, 1, 1, 0, 0);
  private static final ClassFile FORMAT =
      ClassFile.of(ClassFile.ConstantPoolSharingOption.NEW_POOL);

  /** Class files by internal name, such as {@code dev/palisade/client/Bytes}. */
  private final SortedMap<String, byte[]> classes;

  private Signatures(SortedMap<String, byte[]> classes) {
    this.classes = classes;
  }

  /** The signatures of a library's jar. */
  static Signatures of(Path jar) throws IOException {
    SortedMap<String, byte[]> all = new TreeMap<>();
    try (ZipFile zip = new ZipFile(jar.toFile())) {
      for (ZipEntry entry : Collections.list(zip.entries())) {
        if (entry.getName().endsWith(CLASS)) {
          try (InputStream in = zip.getInputStream(entry)) {
            all.put(typeOf(entry), in.readAllBytes());
          }
        }
      }
    }
    return of(all);
  }

  /** The signatures of these class files, by internal name. */
  static Signatures of(Map<String, byte[]> classFiles) {
    Signatures whole = new Signatures(new TreeMap<>(classFiles));
    SortedMap<String, byte[]> kept = new TreeMap<>();
    classFiles.keySet().stream().filter(whole::offers).forEach(type -> whole.keep(type, kept));
    return new Signatures(kept);
  }

  /** Reads what {@link #write} wrote. */
  static Signatures read(Path file) throws IOException {
    SortedMap<String, byte[]> classes = new TreeMap<>();
    try (ZipInputStream zip = new ZipInputStream(new GZIPInputStream(Files.newInputStream(file)))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        classes.put(typeOf(entry), zip.readAllBytes());
      }
    }
    return new Signatures(classes);
  }

  void write(Path file) throws IOException {
    try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(file))) {
      out.write(jar());
    }
  }

  /** The classes as a jar without compression. */
  byte[] jar() throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (ZipOutputStream zip = new ZipOutputStream(bytes)) {
      zip.setLevel(Deflater.NO_COMPRESSION);
      for (Map.Entry<String, byte[]> type : classes.entrySet()) {
        ZipEntry entry = new ZipEntry(type.getKey() + CLASS);
        entry.setTimeLocal(FIXED_TIME);
        zip.putNextEntry(entry);
        zip.write(type.getValue());
      }
    }
    return bytes.toByteArray();
  }

  /** The classes that differ in another version or are missing there, and their subtypes. */
  Signatures affectedBy(Signatures other) {
    SortedMap<String, byte[]> affected = new TreeMap<>(classes);
    affected.keySet().removeIf(type -> isSameIn(other, type));
    return new Signatures(affected);
  }

  private boolean isSameIn(Signatures other, String type) {
    return Arrays.equals(classes.get(type), other.classes.get(type))
        && find(type).stream()
            .flatMap(Signatures::supertypes)
            .allMatch(parent -> isSameIn(other, parent));
  }

  private static Stream<String> supertypes(ClassModel model) {
    return Stream.concat(model.superclass().stream(), model.interfaces().stream())
        .map(ClassEntry::asInternalName);
  }

  /** The class file of a type that it offers. */
  byte[] bytesOf(String type) {
    return Objects.requireNonNull(classes.get(type.replace('.', '/')));
  }

  /** The class with this name, which may contain dots or slashes. */
  Optional<ClassModel> find(String type) {
    return Optional.ofNullable(classes.get(type.replace('.', '/'))).map(FORMAT::parse);
  }

  /**
   * Whether programs may use this type: it and the types around it are public, and not internal.
   */
  boolean offers(String type) {
    return find(type)
        .filter(model -> model.flags().has(AccessFlag.PUBLIC))
        .filter(model -> !isInternal(model.thisClass().asSymbol().packageName()))
        .filter(
            model ->
                nesting(model).stream()
                    .flatMap(nested -> nested.outerClass().stream())
                    .allMatch(outer -> offers(outer.asInternalName())))
        .isPresent();
  }

  /** The binary names of all types that it {@link #offers}. */
  Stream<String> offered() {
    return classes.keySet().stream().filter(this::offers).map(type -> type.replace('/', '.'));
  }

  private static boolean isInternal(String packageName) {
    return (packageName + ".").matches(".*\\.(internal|shaded)\\..*");
  }

  /** Public types inherit members from supertypes that are not public, so these stay too. */
  private void keep(String type, Map<String, byte[]> kept) {
    Optional<ClassModel> found = find(type);
    if (found.isEmpty() || kept.containsKey(type)) {
      return;
    }
    ClassModel model = found.get();
    kept.put(type, FORMAT.transformClass(model, (into, part) -> copy(model, part, into)));
    supertypes(model).forEach(parent -> keep(parent, kept));
  }

  private static void copy(ClassModel model, ClassElement part, ClassBuilder into) {
    switch (part) {
      case MethodModel method when isVisible(method.flags()) ->
          into.transformMethod(method, MethodTransform.dropping(CodeModel.class::isInstance));
      case FieldModel field when isVisible(field.flags()) -> into.with(field);
      case InnerClassesAttribute _ -> into.with(InnerClassesAttribute.of(nesting(model)));
      case MethodModel _, FieldModel _, NestMembersAttribute _, SourceFileAttribute _ -> {}
      default -> into.with(part);
    }
  }

  /** How this class is nested in another; empty for a top-level class. */
  private static List<InnerClassInfo> nesting(ClassModel model) {
    return model.findAttribute(Attributes.innerClasses()).stream()
        .flatMap(attribute -> attribute.classes().stream())
        .filter(nested -> nested.innerClass().equals(model.thisClass()))
        .toList();
  }

  private static boolean isVisible(AccessFlags flags) {
    return flags.has(AccessFlag.PUBLIC) || flags.has(AccessFlag.PROTECTED);
  }

  private static String typeOf(ZipEntry entry) {
    return entry.getName().substring(0, entry.getName().length() - CLASS.length());
  }
}
