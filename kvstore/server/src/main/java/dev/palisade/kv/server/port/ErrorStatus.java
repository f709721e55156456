package dev.palisade.kv.server.port;

import com.google.protobuf.Any;
import com.google.rpc.Code;
import com.google.rpc.Status;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.ErrorCode;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Collectors;

/** Converts an error to the gRPC status that ends a call. */
public final class ErrorStatus {
  /** How long a gRPC client with a retry policy waits before it sends the call again. */
  public static final Metadata.Key<String> PUSHBACK =
      Metadata.Key.of("grpc-retry-pushback-ms", Metadata.ASCII_STRING_MARSHALLER);

  /**
   * Enough for the evidence of a fence. An error may also quote long keys, but clients accept only
   * 8 KiB of trailers, which contain the message three times.
   */
  private static final int MOST_BYTES = 2_560;

  private static final int MOST_CHARACTERS_OF_LONG = 500;

  private ErrorStatus() {}

  /** The same error; one that is too long loses the end of its message, and then its detail. */
  public static Error shortened(Error error) {
    if (error.getSerializedSize() <= MOST_BYTES) {
      return error;
    }
    String message = error.getMessage();
    Error cut =
        message.length() <= MOST_CHARACTERS_OF_LONG
            ? error
            : error.toBuilder()
                .setMessage(message.substring(0, MOST_CHARACTERS_OF_LONG) + "…")
                .build();
    return cut.getSerializedSize() <= MOST_BYTES ? cut : cut.toBuilder().clearDetail().build();
  }

  /** The status of this error; its details contain the error. */
  public static StatusRuntimeException of(Error whole) {
    Error error = shortened(whole);
    Metadata trailers = new Metadata();
    if (error.hasOverloaded()) {
      trailers.put(PUSHBACK, String.valueOf(error.getOverloaded().getRetryAfterMillis()));
    }
    return StatusProto.toStatusRuntimeException(
        Status.newBuilder()
            .setCode(codeOf(error.getCode()).getNumber())
            .setMessage(error.getMessage())
            .addDetails(Any.pack(error))
            .build(),
        trailers);
  }

  /** The name of the status code of this error, as gRPC's metrics write it. */
  public static String codeName(ErrorCode error) {
    return Arrays.stream(codeOf(error).name().split("_"))
        .map(word -> word.charAt(0) + word.substring(1).toLowerCase(Locale.ROOT))
        .collect(Collectors.joining());
  }

  private static Code codeOf(ErrorCode code) {
    return switch (code) {
      case NOT_LEADER, NO_QUORUM -> Code.UNAVAILABLE;
      case FENCED,
          UNGUARDED,
          SESSION_EXPIRED,
          CLOCK_SKEW,
          CHANGE_REFUSED,
          LEASE_ENDED,
          OVER_QUOTA,
          OTHER_CLUSTER ->
          Code.FAILED_PRECONDITION;
      case UNKNOWN_CALLER -> Code.UNAUTHENTICATED;
      case NOT_ALLOWED -> Code.PERMISSION_DENIED;
      case INVALID, TOO_LARGE -> Code.INVALID_ARGUMENT;
      case OVERLOADED -> Code.RESOURCE_EXHAUSTED;
      case COMPACTED -> Code.OUT_OF_RANGE;
      case DEADLINE -> Code.DEADLINE_EXCEEDED;
      case UNSPECIFIED, NODE_FAILED, UNRECOGNIZED -> Code.INTERNAL;
    };
  }
}
