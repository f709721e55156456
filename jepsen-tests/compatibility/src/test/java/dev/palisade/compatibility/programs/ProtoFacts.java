package dev.palisade.compatibility.programs;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.MethodDescriptorProto;
import com.google.protobuf.DescriptorProtos.ServiceDescriptorProto;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.GeneratedFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/** Describes the {@code .proto} files, from the descriptors that the compiler made of them. */
final class ProtoFacts {
  /** A longer range, such as {@code 100 to max}, is one fact instead of one for each number. */
  private static final int MOST_LISTED_NUMBERS = 1_000;

  private final List<String> lines = new ArrayList<>();

  private ProtoFacts() {}

  /** Describes the files that were compiled into this jar, which must be on the class path. */
  static Facts ofJar(Path jar) throws IOException, ReflectiveOperationException {
    List<FileDescriptorProto> files = new ArrayList<>();
    try (ZipFile zip = new ZipFile(jar.toFile())) {
      for (ZipEntry entry : Collections.list(zip.entries())) {
        String name = entry.getName();
        if (!name.endsWith(".class") || name.contains("$")) {
          continue;
        }
        String typeName = name.replace(".class", "").replace('/', '.');
        Class<?> type = Class.forName(typeName, false, ProtoFacts.class.getClassLoader());
        if (GeneratedFile.class.isAssignableFrom(type)) {
          files.add(((FileDescriptor) type.getMethod("getDescriptor").invoke(null)).toProto());
        }
      }
    }
    return of(files);
  }

  static Facts of(List<FileDescriptorProto> files) {
    ProtoFacts facts = new ProtoFacts();
    for (FileDescriptorProto file : files) {
      file.getMessageTypeList().forEach(each -> facts.addMessage(file.getPackage(), each));
      file.getEnumTypeList().forEach(each -> facts.addEnum(file.getPackage(), each));
      file.getServiceList().forEach(each -> facts.addService(file.getPackage(), each));
    }
    return Facts.of(facts.lines);
  }

  private void addMessage(String scope, DescriptorProto message) {
    String name = scope + "." + message.getName();
    lines.add(name + ": message");
    for (FieldDescriptorProto field : message.getFieldList()) {
      lines.add(
          "%s: %s%s %s = %d%s"
              .formatted(
                  name,
                  label(field),
                  type(field),
                  field.getName(),
                  field.getNumber(),
                  oneof(message, field)));
    }
    message.getReservedRangeList().forEach(each -> reserve(name, each.getStart(), each.getEnd()));
    message.getReservedNameList().forEach(each -> lines.add(name + ": reserved " + each));
    message.getNestedTypeList().forEach(each -> addMessage(name, each));
    message.getEnumTypeList().forEach(each -> addEnum(name, each));
  }

  private static String label(FieldDescriptorProto field) {
    if (field.getLabel() == FieldDescriptorProto.Label.LABEL_REPEATED) {
      return "repeated ";
    }
    return field.getProto3Optional() ? "optional " : "";
  }

  private static String type(FieldDescriptorProto field) {
    return field.hasTypeName()
        ? field.getTypeName().substring(1)
        : field.getType().name().replace("TYPE_", "").toLowerCase(Locale.ROOT);
  }

  /** The compiler puts each optional field into a oneof of its own, which is left out. */
  private static String oneof(DescriptorProto message, FieldDescriptorProto field) {
    return field.hasOneofIndex() && !field.getProto3Optional()
        ? " in oneof " + message.getOneofDecl(field.getOneofIndex()).getName()
        : "";
  }

  private void addEnum(String scope, EnumDescriptorProto type) {
    String name = scope + "." + type.getName();
    lines.add(name + ": enum");
    type.getValueList()
        .forEach(value -> lines.add(name + ": " + value.getName() + " = " + value.getNumber()));
    // Unlike the ranges of a message, those of an enum include their end.
    type.getReservedRangeList().forEach(each -> reserve(name, each.getStart(), each.getEnd() + 1L));
    type.getReservedNameList().forEach(each -> lines.add(name + ": reserved " + each));
  }

  private void reserve(String name, long from, long toExclusive) {
    if (toExclusive - from > MOST_LISTED_NUMBERS) {
      lines.add(name + ": reserved " + from + " to " + (toExclusive - 1));
      return;
    }
    for (long number = from; number < toExclusive; number++) {
      lines.add(name + ": reserved " + number);
    }
  }

  private void addService(String scope, ServiceDescriptorProto service) {
    for (MethodDescriptorProto method : service.getMethodList()) {
      lines.add(
          "%s.%s: rpc %s(%s%s) returns (%s%s)"
              .formatted(
                  scope,
                  service.getName(),
                  method.getName(),
                  method.getClientStreaming() ? "stream " : "",
                  method.getInputType().substring(1),
                  method.getServerStreaming() ? "stream " : "",
                  method.getOutputType().substring(1)));
    }
  }
}
