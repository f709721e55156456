package dev.palisade.kv.edge.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.proto.kv.DeleteRequest;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.ListFencesRequest;
import dev.palisade.proto.kv.Once;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.PutRequest;
import java.util.List;

/**
 * Gives the requests of clients from before 0.1.0 their meaning, or refuses them where that meaning
 * is uncertain. {@code EarlyRequestsTest} has their bytes.
 *
 * <p>Such a client sends {@code once} as a field of the request. It arrives as an unknown field:
 * its number is reserved, or has another wire type today. In a put and a deletion, {@code
 * return_previous} follows as field 5, which in a put is the lease today.
 */
public final class EarlyRequests {
  // On the wire: never renumber.
  private static final int ONCE_OF_PUT = 4;
  private static final int ONCE_OF_DELETE = 4;
  private static final int ONCE_OF_TXN = 5;
  private static final int ONCE_OF_COMPACT = 2;
  private static final int ONCE_OF_GRANT = 4;
  private static final int ONCE_OF_RELEASE = 2;
  private static final int ONCE_OF_DECLARE_EXTERNAL = 3;
  private static final int ONCE_OF_PROTECT = 3;
  private static final int ONCE_OF_UNPROTECT = 3;
  private static final int RETURN_PREVIOUS_OF_DELETE = 5;

  /**
   * How {@code return_previous} of a put reads today. No lease has this id: an id is at least the
   * index of the entry that grants it, and a log begins with an entry of its leader.
   */
  private static final long RETURN_PREVIOUS_AS_LEASE = 1;

  /** Three numbers take at most 33. Nothing else limits the fields within an unknown field. */
  private static final int MOST_ONCE_BYTES = 64;

  private EarlyRequests() {}

  /**
   * The operation as a current client would send it; the same object if it has no early field.
   *
   * @throws IllegalArgumentException if an early field is malformed, or mixed with a current one
   */
  public static Operation translate(Operation operation) {
    return switch (operation.getRequestCase()) {
      case PUT -> put(operation);
      case DELETE -> delete(operation);
      case TXN -> moveOnce(operation, operation.getTxn().getUnknownFields(), ONCE_OF_TXN);
      case COMPACT ->
          moveOnce(operation, operation.getCompact().getUnknownFields(), ONCE_OF_COMPACT);
      case GRANT -> moveOnce(operation, operation.getGrant().getUnknownFields(), ONCE_OF_GRANT);
      case RELEASE ->
          moveOnce(operation, operation.getRelease().getUnknownFields(), ONCE_OF_RELEASE);
      case DECLARE_EXTERNAL ->
          moveOnce(
              operation,
              operation.getDeclareExternal().getUnknownFields(),
              ONCE_OF_DECLARE_EXTERNAL);
      case PROTECT ->
          moveOnce(operation, operation.getProtect().getUnknownFields(), ONCE_OF_PROTECT);
      case UNPROTECT ->
          moveOnce(operation, operation.getUnprotect().getUnknownFields(), ONCE_OF_UNPROTECT);
      default -> operation; // Requests that are added later have no early form.
    };
  }

  /** Whether a translated operation may be an early put that asks for the previous version. */
  public static boolean isAmbiguousPut(Operation operation) {
    return operation.getPut().getLease() == RETURN_PREVIOUS_AS_LEASE && !operation.hasOnce();
  }

  /** Has the code that the state machine gives a current client for the same bytes. */
  public static Error ambiguousPut() {
    return WireErrors.of(new Outcome.LeaseEnded(RETURN_PREVIOUS_AS_LEASE)).toBuilder()
        .setMessage(
            "lease 1 never existed; grant another one. If this put asks for the previous version"
                + " instead, its client is older than 0.1.0: upgrade the client")
        .build();
  }

  /**
   * Whether this is how an early client lists fences; it would take the first page for all of them.
   * Later programs ask for the first page with the same bytes, so only its other requests tell.
   */
  public static boolean asksForWholeList(Operation operation) {
    ListFencesRequest list = operation.getListFences();
    return operation.hasListFences()
        && list.getLimit() == 0
        && list.getAfterFence().isEmpty()
        && list.getAfterPrefix().isEmpty();
  }

  public static Error listTooLong() {
    return WireErrors.invalid(
        "the fences and protected prefixes do not fit into one answer; upgrade a client that is"
            + " older than 0.1.0, or give a limit and read the list in pages");
  }

  private static Operation put(Operation operation) {
    PutRequest put = operation.getPut();
    if (occurrences(put.getUnknownFields(), ONCE_OF_PUT).isEmpty()) {
      return operation;
    }
    if (put.getReturnPrevious() || Long.compareUnsigned(put.getLease(), 1) > 0) {
      throw mixed();
    }
    return moveOnce(operation, put.getUnknownFields(), ONCE_OF_PUT).toBuilder()
        .setPut(put.toBuilder().setReturnPrevious(put.getLease() != 0).clearLease())
        .build();
  }

  private static Operation delete(Operation operation) {
    DeleteRequest delete = operation.getDelete();
    UnknownFieldSet unknown = delete.getUnknownFields();
    if (unknown.isEmpty()) {
      return operation;
    }
    Operation moved = moveOnce(operation, unknown, ONCE_OF_DELETE);
    List<Long> returnPrevious = unknown.getField(RETURN_PREVIOUS_OF_DELETE).getVarintList();
    return returnPrevious.isEmpty() || returnPrevious.getLast() == 0
        ? moved
        : moved.toBuilder().setDelete(delete.toBuilder().setReturnPrevious(true)).build();
  }

  private static Operation moveOnce(Operation operation, UnknownFieldSet unknown, int number) {
    List<ByteString> parts = occurrences(unknown, number);
    if (parts.isEmpty()) {
      return operation;
    }
    if (operation.hasOnce()) {
      throw mixed();
    }
    // Protocol Buffers merges the occurrences of a message as if they were one.
    ByteString bytes = ByteString.copyFrom(parts);
    if (bytes.size() > MOST_ONCE_BYTES) {
      throw malformed(number);
    }
    try {
      return operation.toBuilder().setOnce(Once.parseFrom(bytes)).build();
    } catch (InvalidProtocolBufferException e) {
      throw malformed(number);
    }
  }

  private static List<ByteString> occurrences(UnknownFieldSet unknown, int number) {
    return unknown.isEmpty() ? List.of() : unknown.getField(number).getLengthDelimitedList();
  }

  private static IllegalArgumentException malformed(int number) {
    return new IllegalArgumentException(
        "cannot parse field %d of the request, which was `once` before 0.1.0; upgrade the client"
            .formatted(number));
  }

  private static IllegalArgumentException mixed() {
    return new IllegalArgumentException(
        "the request has `once` as before 0.1.0, and also a field that replaced it; upgrade the"
            + " client");
  }
}
