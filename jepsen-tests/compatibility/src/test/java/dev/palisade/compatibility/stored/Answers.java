package dev.palisade.compatibility.stored;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.grpc.StatusException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Asks a node that was started from frozen files, and writes each answer as one line of text that
 * depends only on those files. It leaves out fields that the release did not know, the time that a
 * lease has left, the node's term and ports, and the wording of errors, unless a session kept it.
 */
final class Answers {
  /** Stands for any timestamp after the frozen ones. */
  private static final long LATER = 1;

  /** A number further above the epoch is not a revision; it may be the id of a lease. */
  private static final long LATER_REVISIONS = 1_000;

  private static final Set<String> LEFT_OUT =
      Set.of(
          "Result.id",
          "Result.node",
          "Result.term",
          "Result.stages",
          "LeaseState.remaining_millis",
          "ResponseHeader.raft_term",
          "AuthStatusResponse.authRevision",
          "AuthenticateResponse.token",
          "HashKVResponse.hash", // It covers timestamps.
          "Member.peerURLs",
          "Member.clientURLs");

  private final Wire wire;
  private final long frozenHlc;
  private final long epochRevision;

  /**
   * @param frozenHlc the last timestamp in the files
   * @param epochRevision at which the node continued after its restore, or {@link Long#MAX_VALUE}.
   *     It depends on the clock, so it is written as -1, the next revision as -2, and so on
   */
  Answers(Wire wire, long frozenHlc, long epochRevision) {
    this.wire = wire;
    this.frozenHlc = frozenHlc;
    this.epochRevision = epochRevision;
  }

  /**
   * The answer to a question: the fields of an {@code Operation}, or {@code watch REVISION} and the
   * fields of a {@code WatchStart}, which is read up to that revision.
   */
  String to(String login, String question) throws Exception {
    try {
      if (question.startsWith("watch ")) {
        String[] words = question.split(" ", 3);
        return watch(login, Long.parseLong(words[1]), words[2]);
      }
      Message result = wire.execute(login, question);
      boolean isKept = question.startsWith("once ") && Wire.errorOf(result).equals("INVALID");
      return text(result) + (isKept ? " " + Wire.field(result, "error.message") : "");
    } catch (StatusException refused) {
      return "status " + refused.getStatus().getCode();
    }
  }

  private String watch(String login, long lastRevision, String start) throws Exception {
    List<String> items = new ArrayList<>();
    wire.exchange(
        login,
        "Watches/Watch",
        "start { watch: 1 " + start + " }",
        response -> {
          for (Message item : Wire.list(response, "items")) {
            if (!Wire.has(item, "progress")) {
              items.add(text(item));
            }
            if (Wire.has(item, "ended") || Wire.number(item, "revision.revision") >= lastRevision) {
              return true;
            }
          }
          return false;
        });
    return String.join(" ", items);
  }

  /** The lasting fields of a message of either API. */
  String text(Message message) {
    return TextFormat.printer().emittingSingleLine(true).printToString(lasting(message)).strip();
  }

  private Message lasting(Message message) {
    Message.Builder copy = message.newBuilderForType();
    message
        .getAllFields()
        .forEach(
            (field, value) -> {
              String name = field.getContainingType().getName() + "." + field.getName();
              if (LEFT_OUT.contains(name) || name.equals("Error.message")) {
                return;
              }
              if (value instanceof List<?> values) {
                values.forEach(each -> copy.addRepeatedField(field, lasting(field, each)));
              } else {
                copy.setField(field, lasting(field, value));
              }
            });
    return copy.build();
  }

  private Object lasting(FieldDescriptor field, Object value) {
    return switch (value) {
      case Message inner -> lasting(inner);
      case Long hlc when field.getName().endsWith("hlc") -> hlc > frozenHlc ? LATER : hlc;
      // The identity of a cluster is a timestamp, and the version of the roles is a hash.
      case Long identity when field.getName().equals("cluster") && identity > frozenHlc -> LATER;
      case Long hash when field.getFullName().endsWith("ListAccessResponse.version") -> hash;
      case Long seconds when field.getFullName().endsWith("TimeToLiveResponse.TTL") ->
          Math.min(seconds, 1);
      case Long number when number >= epochRevision && number - epochRevision < LATER_REVISIONS ->
          epochRevision - number - 1;
      default -> value;
    };
  }
}
