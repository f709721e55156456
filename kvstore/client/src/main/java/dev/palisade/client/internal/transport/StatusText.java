package dev.palisade.client.internal.transport;

import io.grpc.Status;

/** Describes a gRPC status in one line, without stack traces. */
public final class StatusText {
  private StatusText() {}

  public static String of(Status status) {
    String hint = WrongPort.proven(status);
    if (hint != null) {
      return hint;
    }
    Throwable cause = status.getCause();
    if (status.getCode() == Status.Code.UNAVAILABLE
        && cause != null
        && cause.getMessage() != null
        && "io exception".equals(status.getDescription())) {
      return cause.getMessage(); // The rest says nothing more.
    }
    StringBuilder text = new StringBuilder(status.getCode().toString());
    if (status.getDescription() != null) {
      text.append(": ").append(status.getDescription().replaceFirst("\nChannel Pipeline: .*", ""));
    }
    if (cause != null) {
      text.append(": ").append(cause.getMessage());
    }
    return text.toString();
  }
}
