package dev.palisade.client;

import com.google.protobuf.MessageLite;
import dev.palisade.client.engine.Call;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.Result;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;

/**
 * A request, and how to read its answer.
 *
 * @param <T> the answer
 */
abstract class Request<T> {
  /** The size of what the wire format adds to a request: id, timeout, session, sequence. */
  private static final int ENVELOPE_BYTES = 80;

  final Call.Kind kind;
  final Optional<Duration> timeout;
  final int bytes;
  private final Result.OutcomeCase expected;

  private volatile long cluster = Origins.UNKNOWN;

  /**
   * @param expected the type of its answer
   * @param message the request as it is sent, without session and sequence
   */
  Request(
      Result.OutcomeCase expected,
      Call.Kind kind,
      Optional<Duration> timeout,
      MessageLite message) {
    this.expected = expected;
    this.kind = kind;
    this.timeout = timeout;
    this.bytes = message.getSerializedSize() + ENVELOPE_BYTES;
  }

  abstract void fill(Operation.Builder operation);

  /** Says which cluster its numbers come from. Call it before the request starts. */
  final Request<T> of(long origin) {
    cluster = origin;
    return this;
  }

  /** The cluster that its numbers come from, if known; after the answer, the one that gave it. */
  final long cluster() {
    return cluster;
  }

  /** The request as listeners see it: without id, session and deadline. */
  final Operation onWire() {
    Operation.Builder operation = Operation.newBuilder();
    fill(operation);
    return operation.build();
  }

  /** How long the server may hold its answer back, because it waits for something to happen. */
  Duration patience() {
    return Duration.ZERO;
  }

  /** How long it may take before it is also sent to a second node; zero for any time. */
  Duration hedgeAfter() {
    return Duration.ZERO;
  }

  /**
   * Reads an answer of the expected kind.
   *
   * @throws RefusedException if it shows that the node ignored a part of a read
   */
  abstract T read(Result result);

  /**
   * Reads an answer.
   *
   * @throws IllegalStateException if the answer has another type
   */
  final T readChecked(Result result) {
    if (result.getOutcomeCase() != expected) {
      throw new IllegalStateException(
          "the server answered a "
              + what()
              + " with "
              + result.getOutcomeCase()
              + "; use a client of the server's version");
    }
    cluster = result.getCluster();
    return read(result);
  }

  /** A verb, for messages. */
  final String what() {
    return expected.name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }
}
