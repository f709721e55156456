package dev.palisade.recipes.internal;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonDeserializer;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import com.google.gson.JsonSerializer;
import dev.palisade.client.KeyValue;
import java.nio.charset.StandardCharsets;
import java.time.Instant;

/** The values of the recipes' own keys: a JSON object with a version, and a record's fields. */
public final class StoredForm {
  /** In the store. Raise it only for a change that an older reader would misunderstand. */
  private static final int VERSION = 1;

  /** Leaves room for the rest of a fence's name. */
  private static final int MAX_NAME_BYTES = 200;

  private static final Gson GSON =
      new GsonBuilder()
          .disableHtmlEscaping()
          .registerTypeAdapter(
              Instant.class,
              (JsonSerializer<Instant>) (time, type, context) -> new JsonPrimitive(time.toString()))
          .registerTypeAdapter(
              Instant.class,
              (JsonDeserializer<Instant>)
                  (json, type, context) -> Instant.parse(json.getAsString()))
          .create();

  private StoredForm() {}

  /** Leaves out the fields that are null. */
  public static String write(Record value) {
    JsonObject json = new JsonObject();
    json.addProperty("version", VERSION);
    json.asMap().putAll(GSON.toJsonTree(value).getAsJsonObject().asMap());
    return GSON.toJson(json);
  }

  /**
   * Ignores the fields that the record lacks.
   *
   * @throws IllegalStateException if the value has another form or version
   */
  public static <T extends Record> T read(KeyValue pair, Class<T> type) {
    int version;
    try {
      JsonObject json = JsonParser.parseString(pair.value().asText()).getAsJsonObject();
      version = json.get("version").getAsInt();
      if (version == VERSION) {
        return GSON.fromJson(json, type);
      }
    } catch (RuntimeException e) {
      throw new IllegalStateException(
          "key '%s' does not have the form that the recipe writes; undo the change, or delete the key"
              .formatted(pair.key().asText()),
          e);
    }
    throw new IllegalStateException(
        "key '%s' has version %d, and this library reads version %d; upgrade palisade-recipes"
            .formatted(pair.key().asText(), version, VERSION));
  }

  /**
   * Checks a name that becomes one part of a key.
   *
   * @param what for the error, such as "group"
   */
  public static String checkName(String what, String name) {
    if (name.isEmpty()
        || name.contains("/")
        || name.getBytes(StandardCharsets.UTF_8).length > MAX_NAME_BYTES) {
      throw new IllegalArgumentException(
          "invalid name '%s' of a %s; expected 1 to %d bytes without a slash"
              .formatted(name, what, MAX_NAME_BYTES));
    }
    return name;
  }
}
