package dev.palisade.kv.etcd.gateway;

import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import dev.palisade.kv.etcd.call.EtcdErrors;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.StringReader;
import java.math.BigInteger;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads one request from JSON, in the mapping that protobuf defines. Unknown fields are skipped.
 *
 * <p>{@code JsonFormat} cannot do this job. It builds a tree of the whole text, forty times as
 * large, before any limit applies. And if it skips unknown fields it also skips a misspelled
 * constant, so that a transaction would silently compare something else.
 */
final class JsonRequests {
  /** As deep as protobuf reads messages within messages. */
  private static final int MOST_DEPTH = 100;

  private static final int MOST_VALUES = 131_072;
  private static final int MOST_QUOTED_CHARACTERS = 40;
  private static final Pattern INTEGER = Pattern.compile("(-?[0-9]{1,20})(\\.0{1,20})?");

  private final JsonReader json;
  private int values;

  private JsonRequests(String text) {
    json = new JsonReader(new StringReader(text));
    json.setStrictness(Strictness.STRICT);
  }

  /**
   * The request of this type. An empty text is a request without fields.
   *
   * @throws StatusRuntimeException that says what is wrong with the text, and where
   */
  static Message parse(String text, Message type) {
    if (text.isBlank() || text.strip().equals("null")) {
      return type.getDefaultInstanceForType();
    }
    JsonRequests reader = new JsonRequests(text);
    try {
      Message request = reader.message(type.newBuilderForType(), 1);
      reader.expect(JsonToken.END_DOCUMENT, "nothing more");
      return request;
    } catch (IOException malformed) {
      throw reader.invalid("it is malformed, cut off, or nested too deeply");
    }
  }

  private Message message(Message.Builder message, int depth) throws IOException {
    if (depth > MOST_DEPTH) {
      throw invalid("it is nested more than %d messages deep".formatted(MOST_DEPTH));
    }
    expect(JsonToken.BEGIN_OBJECT, "an object");
    json.beginObject();
    while (json.hasNext()) {
      FieldDescriptor field = fieldOf(message.getDescriptorForType(), json.nextName());
      if (field == null || json.peek() == JsonToken.NULL) {
        json.skipValue();
      } else if (field.isRepeated()) {
        expect(JsonToken.BEGIN_ARRAY, "an array");
        json.beginArray();
        while (json.hasNext()) {
          message.addRepeatedField(field, value(message, field, depth));
        }
        json.endArray();
      } else {
        message.setField(field, value(message, field, depth));
      }
    }
    json.endObject();
    return message.build();
  }

  private static @Nullable FieldDescriptor fieldOf(Descriptor type, String name) {
    for (FieldDescriptor field : type.getFields()) {
      if (field.getName().equals(name) || field.getJsonName().equals(name)) {
        return field;
      }
    }
    return null;
  }

  private Object value(Message.Builder of, FieldDescriptor field, int depth) throws IOException {
    if (++values > MOST_VALUES) {
      throw EtcdErrors.requestTooLarge();
    }
    return switch (field.getType()) {
      case MESSAGE -> message(of.newBuilderForField(field), depth + 1);
      case BYTES -> bytes();
      case STRING -> string("a string");
      case BOOL -> isTrue();
      case ENUM -> constant(field);
      case INT64 -> signed(Long.SIZE).longValue();
      case INT32 -> signed(Integer.SIZE).intValue();
      case UINT64 -> unsigned().longValue();
      default -> throw new IllegalStateException("no request has a field like " + field);
    };
  }

  private Object bytes() throws IOException {
    String text = string("a string in base64");
    try {
      byte[] bytes = Base64.getDecoder().decode(standardBase64(text));
      return UnsafeByteOperations.unsafeWrap(bytes);
    } catch (IllegalArgumentException notBase64) {
      throw invalid("%s is not base64; keys and values must be encoded".formatted(quoted(text)));
    }
  }

  /** The command base64 breaks long lines, and some libraries use the alphabet for URLs. */
  private static String standardBase64(String text) {
    return text.replace('-', '+').replace('_', '/').replace("\n", "").replace("\r", "");
  }

  private boolean isTrue() throws IOException {
    if (json.peek() == JsonToken.BOOLEAN) {
      return json.nextBoolean();
    }
    return switch (string("true or false")) {
      case "true" -> true;
      case "false" -> false;
      default -> throw invalid("expected true or false");
    };
  }

  private EnumValueDescriptor constant(FieldDescriptor field) throws IOException {
    if (json.peek() == JsonToken.NUMBER) {
      return field
          .getEnumType()
          .findValueByNumberCreatingIfUnknown(signed(Integer.SIZE).intValue());
    }
    String name = string("a name or a number");
    return field.getEnumType().getValues().stream()
        .filter(each -> each.getName().equals(name))
        .findFirst()
        .orElseThrow(
            () ->
                invalid(
                    "%s is not one of %s"
                        .formatted(quoted(name), field.getEnumType().getValues())));
  }

  private BigInteger signed(int bits) throws IOException {
    BigInteger number = integer();
    if (number.bitLength() >= bits) {
      throw invalid("%s does not fit into a signed number of %d bits".formatted(number, bits));
    }
    return number;
  }

  private BigInteger unsigned() throws IOException {
    BigInteger number = integer();
    if (number.signum() < 0 || number.bitLength() > Long.SIZE) {
      throw invalid("%s does not fit into an unsigned number of 64 bits".formatted(number));
    }
    return number;
  }

  private BigInteger integer() throws IOException {
    String text = json.peek() == JsonToken.NUMBER ? json.nextString() : string("a whole number");
    Matcher digits = INTEGER.matcher(text);
    if (!digits.matches()) {
      throw invalid("%s is not a whole number of at most 20 digits".formatted(quoted(text)));
    }
    return new BigInteger(digits.group(1));
  }

  private String string(String expected) throws IOException {
    expect(JsonToken.STRING, expected);
    return json.nextString();
  }

  private void expect(JsonToken token, String expected) throws IOException {
    if (json.peek() != token) {
      throw invalid("expected " + expected);
    }
  }

  private StatusRuntimeException invalid(String why) {
    return EtcdErrors.own(
        Status.INVALID_ARGUMENT,
        "cannot read the JSON at %s: %s".formatted(quoted(json.getPreviousPath()), why));
  }

  private static String quoted(String text) {
    return text.length() <= MOST_QUOTED_CHARACTERS
        ? "'" + text + "'"
        : "'" + text.substring(0, MOST_QUOTED_CHARACTERS) + "…'";
  }
}
