package dev.palisade.compatibility.libraries;

import java.io.IOException;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.attribute.InnerClassInfo;
import java.lang.classfile.attribute.InnerClassesAttribute;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/** Turns the recorded signatures of a library into a jar for the compiler. */
final class RecordedApi {
  private RecordedApi() {}

  /** In the record only a nested type names its outer one; the compiler needs the reverse too. */
  static void unpack(Path record, Path jar) throws IOException {
    List<ClassModel> types = new ArrayList<>();
    try (var in = new ZipInputStream(new GZIPInputStream(Files.newInputStream(record)))) {
      while (in.getNextEntry() != null) {
        types.add(ClassFile.of().parse(in.readAllBytes()));
      }
    }
    List<InnerClassInfo> nested =
        types.stream()
            .flatMap(type -> type.findAttribute(Attributes.innerClasses()).stream())
            .flatMap(attribute -> attribute.classes().stream())
            .toList();
    try (var out = new ZipOutputStream(Files.newOutputStream(jar))) {
      for (ClassModel type : types) {
        out.putNextEntry(new ZipEntry(type.thisClass().asInternalName() + ".class"));
        out.write(withNestedTypes(type, nested));
      }
    }
  }

  private static byte[] withNestedTypes(ClassModel type, List<InnerClassInfo> all) {
    String name = type.thisClass().asInternalName();
    List<InnerClassInfo> own =
        all.stream()
            .filter(each -> (each.innerClass().asInternalName() + "$").startsWith(name + "$"))
            .toList();
    return ClassFile.of()
        .transformClass(
            type,
            ClassTransform.dropping(InnerClassesAttribute.class::isInstance)
                .andThen(
                    ClassTransform.endHandler(into -> into.with(InnerClassesAttribute.of(own)))));
  }
}
