package dev.palisade.kv.server;

import dev.palisade.kv.server.port.ErrorStatus;
import dev.palisade.proto.kv.ErrorCode;

/** Lets tests of other packages name status codes as the server does. */
public final class CodeNames {
  private CodeNames() {}

  /** The name of the status code of this error, as gRPC's metrics write it. */
  public static String of(ErrorCode error) {
    return ErrorStatus.codeName(error);
  }
}
