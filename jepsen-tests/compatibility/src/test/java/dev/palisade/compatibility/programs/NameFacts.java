package dev.palisade.compatibility.programs;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.base.LogEvent;
import dev.palisade.kv.server.config.ConfigKey;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Describes the names and numbers that the program keeps in lists of its own. */
final class NameFacts {
  private static final String SERVER = "server";

  private NameFacts() {}

  /** The constants of a class such as {@link ExitCode}. */
  static Facts exitCodes(Class<?> codes) throws IllegalAccessException {
    List<String> lines = new ArrayList<>();
    for (Field code : codes.getFields()) {
      lines.add("exit code " + code.getInt(null) + ": " + code.getName());
    }
    return Facts.of(lines);
  }

  static Facts events(List<LogEvent> events) {
    return Facts.of(events.stream().map(event -> "event " + event.id()).toList());
  }

  static Facts settings(List<ConfigKey> keys) {
    List<String> lines = new ArrayList<>(List.of(SERVER));
    for (ConfigKey key : keys) {
      lines.add(SERVER + " setting " + key.key() + ": also " + key.environmentName());
      if (key.standard() == null) {
        lines.add(Facts.requirement(SERVER, key.key()));
      }
    }
    return Facts.of(lines);
  }

  /** The properties that the starter for Spring Boot declares in its jar. */
  static Facts springProperties(Path starter) throws IOException {
    List<String> lines = new ArrayList<>();
    try (FileSystem jar = FileSystems.newFileSystem(starter)) {
      String json = Files.readString(jar.getPath("META-INF/spring-configuration-metadata.json"));
      for (JsonElement property :
          JsonParser.parseString(json).getAsJsonObject().getAsJsonArray("properties")) {
        lines.add("property " + property.getAsJsonObject().get("name").getAsString());
      }
    }
    return Facts.of(lines);
  }
}
