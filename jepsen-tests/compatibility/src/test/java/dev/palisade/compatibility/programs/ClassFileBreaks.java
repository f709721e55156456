package dev.palisade.compatibility.programs;

import java.lang.classfile.AttributedElement;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassModel;
import java.lang.classfile.Signature;
import java.lang.classfile.attribute.SignatureAttribute;
import java.lang.reflect.AccessFlag;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The breaks that japicmp does not see: nested type arguments, an interface that became sealed, and
 * elements of annotations.
 */
final class ClassFileBreaks {
  private ClassFileBreaks() {}

  /** The breaks between two versions of a type, each as it follows the type's name in a message. */
  static List<String> between(ClassModel before, ClassModel after) {
    List<String> breaks = new ArrayList<>();
    if (before.flags().has(AccessFlag.INTERFACE) && !isSealed(before) && isSealed(after)) {
      breaks.add(": now sealed");
    }
    if (!genericSupertypes(after).containsAll(genericSupertypes(before))) {
      breaks.add(": a generic supertype changed");
    }
    Map<Member, String> later = genericTypes(after);
    genericTypes(before)
        .forEach(
            (member, type) -> {
              if (!later.getOrDefault(member, type).equals(type)) {
                breaks.add("." + member.name() + ": its generic type changed");
              }
            });
    List<String> required = requiredElements(before);
    requiredElements(after).stream()
        .filter(element -> !required.contains(element))
        .forEach(element -> breaks.add("." + element + "(): now required"));
    return breaks;
  }

  static boolean isSealed(ClassModel type) {
    return type.findAttribute(Attributes.permittedSubclasses()).isPresent();
  }

  private record Member(String name, String descriptor) {}

  private static Map<Member, String> genericTypes(ClassModel type) {
    Map<Member, String> types = new HashMap<>();
    type.fields()
        .forEach(
            field ->
                types.put(
                    new Member(field.fieldName().stringValue(), field.fieldType().stringValue()),
                    genericType(field)));
    type.methods()
        .forEach(
            method ->
                types.put(
                    new Member(
                        method.methodName().stringValue(), method.methodType().stringValue()),
                    genericType(method)));
    return types;
  }

  private static String genericType(AttributedElement member) {
    return member
        .findAttribute(Attributes.signature())
        .map(attribute -> attribute.signature().stringValue())
        .orElse("");
  }

  private static List<String> genericSupertypes(ClassModel type) {
    return type.findAttribute(Attributes.signature()).stream()
        .map(SignatureAttribute::asClassSignature)
        .flatMap(
            signature ->
                Stream.concat(
                    Stream.of(signature.superclassSignature()),
                    signature.superinterfaceSignatures().stream()))
        .filter(supertype -> !supertype.typeArgs().isEmpty())
        .map(Signature::signatureString)
        .toList();
  }

  /** The elements without a default, if the type is an annotation. */
  private static List<String> requiredElements(ClassModel type) {
    if (!type.flags().has(AccessFlag.ANNOTATION)) {
      return List.of();
    }
    return type.methods().stream()
        .filter(method -> method.findAttribute(Attributes.annotationDefault()).isEmpty())
        .map(method -> method.methodName().stringValue())
        .toList();
  }
}
