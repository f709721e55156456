package dev.palisade.checker.internal.json;

import dev.palisade.checker.value.Keyword;
import dev.palisade.checker.value.Tagged;
import java.io.StringWriter;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Collection;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/**
 * Writes plain data as JSON on one line. Types that JSON lacks are converted: keywords, symbols and
 * characters to strings, sets to arrays, tagged elements to their form, and ratios and non-finite
 * numbers to strings.
 */
final class JsonWriter {
  private static final JsonFactory JSON = new JsonFactory();

  private JsonWriter() {}

  static String write(@Nullable Object value) {
    StringWriter text = new StringWriter();
    try (JsonGenerator out = JSON.createGenerator(ObjectWriteContext.empty(), text)) {
      write(value, out);
    }
    return text.toString();
  }

  private static void write(@Nullable Object value, JsonGenerator out) {
    switch (value) {
      case null -> out.writeNull();
      case Boolean bool -> out.writeBoolean(bool);
      case Long number -> out.writeNumber(number);
      case Double number -> out.writeNumber(number);
      case BigInteger number -> out.writeNumber(number);
      // With a fraction or an exponent, so that it is not read as an integer.
      case BigDecimal number -> out.writeNumber(number.scale() == 0 ? number.setScale(1) : number);
      case Tagged(String tag, Object form) -> write(form, out);
      case Collection<?> elements -> {
        out.writeStartArray();
        elements.forEach(element -> write(element, out));
        out.writeEndArray();
      }
      case Map<?, ?> map -> {
        out.writeStartObject();
        map.forEach((key, element) -> write(element, out.writeName(textOf(key))));
        out.writeEndObject();
      }
      default -> out.writeString(textOf(value));
    }
  }

  private static String textOf(@Nullable Object value) {
    String name = Keyword.nameOf(value);
    return name == null ? String.valueOf(value) : name;
  }
}
