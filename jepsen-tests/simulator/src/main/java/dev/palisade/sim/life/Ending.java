package dev.palisade.sim.life;

import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.Result;

/**
 * How a call ended.
 *
 * @param result the answer; otherwise it has the error of the last attempt, which may be empty
 */
record Ending(Operation request, Kind kind, Result result) {
  /** What the caller knows. */
  enum Kind {
    ANSWERED,
    REFUSED,
    UNKNOWN
  }

  Error error() {
    return result.getError();
  }

  boolean isRefusedAs(ErrorCode code) {
    return kind == Kind.REFUSED && error().getCode() == code;
  }

  @Override
  public String toString() {
    String how = Tally.words(request.getRequestCase()) + " " + Tally.words(kind);
    return kind == Kind.ANSWERED
        ? how
        : how + ": " + error().getCode() + " " + error().getMessage();
  }
}
