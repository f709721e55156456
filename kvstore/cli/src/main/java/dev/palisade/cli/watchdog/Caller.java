package dev.palisade.cli.watchdog;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.palisade.cli.output.RawText;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What this process inherited from its caller, before the launcher and the JVM changed it. The
 * launcher records it in system properties, and the environment, which may hold secrets, in
 * variables.
 */
final class Caller {
  private static final String VARIABLE = "PALISADE_CALLER_";
  private static final List<String> CHANGED_BY_LAUNCHER =
      List.of("LC_ALL", "JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS");

  private Caller() {}

  /** The command as the caller would have started it, with these variables in addition. */
  static Launch launch(List<String> command, Map<String, String> more, Path folder) {
    List<String> environment = new ArrayList<>(environment());
    more.forEach(
        (name, value) -> {
          environment.removeIf(variable -> variable.startsWith(name + "="));
          environment.add(bytesOf(name + "=" + value));
        });
    return new Launch(
        folder.equals(Path.of("").toAbsolutePath()) ? "" : bytesOf(folder.toString()),
        Integer.parseInt(property("umask", "-1"), 8),
        Long.parseUnsignedLong(property("ignored", "0"), 16),
        Long.parseUnsignedLong(property("blocked", "0"), 16),
        command.stream().map(Caller::bytesOf).toList(),
        environment);
  }

  /** The files that the caller left open, such as that of {@code <(sort names)}. */
  static Set<Integer> descriptors() {
    return Stream.of(property("descriptors", "").split(",", -1))
        .filter(number -> number.matches("[0-9]+"))
        .map(Integer::valueOf)
        .collect(Collectors.toSet());
  }

  /** The environment of this process, without the launcher's record. */
  static List<String> ownEnvironment() {
    return listOf(System.getenv());
  }

  private static List<String> environment() {
    StringBuilder hex = new StringBuilder();
    for (int part = 0; System.getenv(VARIABLE + part) != null; part++) {
      hex.append(System.getenv(VARIABLE + part).replaceAll("\\s", ""));
    }
    if (!hex.isEmpty()) {
      return List.of(new String(HexFormat.of().parseHex(hex), ISO_8859_1).split("\0", 0));
    }
    Map<String, String> variables = new HashMap<>(System.getenv());
    for (String name : CHANGED_BY_LAUNCHER) {
      String before = variables.get(VARIABLE + name);
      if (before != null) {
        variables.remove(name);
        if (!before.isEmpty()) {
          variables.put(name, before);
        }
      }
    }
    return listOf(variables);
  }

  private static List<String> listOf(Map<String, String> variables) {
    return variables.entrySet().stream()
        .filter(variable -> !variable.getKey().startsWith(VARIABLE))
        .map(variable -> bytesOf(variable.getKey() + "=" + variable.getValue()))
        .toList();
  }

  private static String property(String name, String otherwise) {
    String value = System.getProperty("palisade.caller." + name, "");
    return value.isEmpty() ? otherwise : value;
  }

  /** One character for each byte of a {@link RawText}. */
  static String bytesOf(String text) {
    return new String(RawText.encode(text), ISO_8859_1);
  }
}
