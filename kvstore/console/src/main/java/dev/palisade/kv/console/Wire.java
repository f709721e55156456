package dev.palisade.kv.console;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import com.google.gson.JsonSerializer;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.MessageOrBuilder;
import com.google.protobuf.util.JsonFormat;
import dev.palisade.kv.health.Verdict;
import io.grpc.Status;
import java.util.Base64;

/** Converts messages of the public interface to JSON, as protobuf defines it. */
final class Wire {
  private static final JsonFormat.Printer JSON =
      JsonFormat.printer().omittingInsignificantWhitespace().alwaysPrintFieldsWithNoPresence();

  private static final Gson RECORDS =
      new GsonBuilder()
          .registerTypeHierarchyAdapter(
              Message.class,
              (JsonSerializer<Message>) (message, _, _) -> JsonParser.parseString(json(message)))
          .registerTypeHierarchyAdapter(
              ByteString.class,
              (JsonSerializer<ByteString>)
                  (bytes, _, _) ->
                      new JsonPrimitive(Base64.getEncoder().encodeToString(bytes.toByteArray())))
          .create();

  private Wire() {}

  /** A record, with its messages and bytes as protobuf writes them. */
  static String ofRecord(Record record) {
    return RECORDS.toJson(record);
  }

  static String json(MessageOrBuilder message) {
    try {
      return JSON.print(message);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException(e); // Only messages of type Any can fail.
    }
  }

  static String json(Verdict verdict) {
    JsonObject json = RECORDS.toJsonTree(verdict.headline()).getAsJsonObject();
    json.addProperty("level", verdict.level().word());
    json.add("others", RECORDS.toJsonTree(verdict.others()));
    return json.toString();
  }

  /** Why a call failed, for people. */
  static String why(Throwable error) {
    Status status = Status.fromThrowable(error);
    return switch (status.getCode()) {
      case UNAVAILABLE ->
          status.getDescription() == null
                  || status.getDescription().matches("(?s)(io exception|Network closed|Conn).*")
              ? "not reachable"
              : status.getDescription();
      case DEADLINE_EXCEEDED -> "no answer in time";
      case UNIMPLEMENTED -> "the node does not know this call";
      default ->
          status.getDescription() == null ? status.getCode().name() : status.getDescription();
    };
  }

  /** Whether the user lacks the right to this. */
  static boolean isDenied(Throwable error) {
    Status.Code code = Status.fromThrowable(error).getCode();
    return code == Status.Code.PERMISSION_DENIED || code == Status.Code.UNAUTHENTICATED;
  }

  static String denied(String what, Throwable error) {
    JsonObject json = new JsonObject();
    json.addProperty("what", what);
    json.addProperty("why", why(error));
    return json.toString();
  }

  /** Tells a page that its user must sign in first. */
  static String closed(String why) {
    JsonObject json = new JsonObject();
    json.addProperty("closed", why);
    return json.toString();
  }

  static String problem(String why) {
    JsonObject json = new JsonObject();
    json.addProperty("error", why);
    return json.toString();
  }
}
