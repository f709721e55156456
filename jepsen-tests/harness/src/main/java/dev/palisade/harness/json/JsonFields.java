package dev.palisade.harness.json;

import dev.palisade.checker.internal.json.JsonText;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The fields of a parsed JSON object; a value of the wrong type counts as absent. */
public record JsonFields(Map<?, ?> fields) {

  /**
   * Parses one object.
   *
   * @throws dev.palisade.checker.history.MalformedHistoryException if the text is not JSON
   */
  public static JsonFields parse(String text, int line) {
    return JsonText.parse(text, line) instanceof Map<?, ?> map
        ? new JsonFields(map)
        : new JsonFields(Map.of());
  }

  /** The value; null if absent. */
  public @Nullable Object get(String name) {
    return fields.get(name);
  }

  /** The value as text. */
  public String text(String name, String otherwise) {
    Object value = fields.get(name);
    return value == null ? otherwise : value.toString();
  }

  /** The value if it is an integer. */
  public long number(String name, long otherwise) {
    return fields.get(name) instanceof Long number ? number : otherwise;
  }

  /** Whether there is a non-null value. */
  public boolean has(String name) {
    return fields.get(name) != null;
  }

  /** The list; empty if absent. */
  public List<?> list(String name) {
    return fields.get(name) instanceof List<?> list ? list : List.of();
  }

  /** The objects in the list with this name. */
  public List<JsonFields> objects(String name) {
    List<JsonFields> objects = new ArrayList<>();
    for (Object each : list(name)) {
      if (each instanceof Map<?, ?> map) {
        objects.add(new JsonFields(map));
      }
    }
    return objects;
  }
}
