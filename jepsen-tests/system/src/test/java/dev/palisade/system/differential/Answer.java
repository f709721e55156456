package dev.palisade.system.differential;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;

/** What a store answered. */
sealed interface Answer {
  /** A response, or one message of a stream. */
  record Response(Message message) implements Answer {
    @Override
    public String toString() {
      return text(message);
    }
  }

  /** An error with its code and its text, or what was wrong with the response. */
  record Failure(String description) implements Answer {
    @Override
    public String toString() {
      return description;
    }
  }

  /** A message on one line, without the bulk of large values. */
  static String text(Message message) {
    String fields = TextFormat.printer().emittingSingleLine(true).printToString(message);
    return message.getDescriptorForType().getName()
        + " { "
        + fields.replaceAll("x{100,}+", "x...x")
        + "}";
  }
}
