package dev.palisade.client;

import com.google.protobuf.MessageLite;
import dev.palisade.client.internal.engine.Call;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.Result;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A request, and how to read its answer.
 *
 * @param <T> the answer
 */
final class Request<T> {
  /** The size of what the wire format adds to a request: id, timeout, session, sequence. */
  private static final int ENVELOPE_BYTES = 80;

  final Call.Kind kind;
  final Optional<Duration> timeout;
  final int bytes;
  private final Result.OutcomeCase expected;
  private final Consumer<Operation.Builder> filler;
  private final Function<Result, T> reader;

  private Duration patience = Duration.ZERO;
  private Duration hedgeAfter = Duration.ZERO;
  private boolean isBlocking;
  private boolean precedesMutation;
  private Consumer<@Nullable Result> endListener = result -> {};
  private volatile long cluster = Origins.UNKNOWN;

  /**
   * @param expected the type of its answer
   * @param message the request as it is sent, without session and sequence
   * @param filler puts the message into an operation, for each attempt
   * @param reader reads an answer of the expected type; it throws {@link RefusedException} if that
   *     shows that the node ignored a part of a read
   */
  Request(
      Result.OutcomeCase expected,
      Call.Kind kind,
      Optional<Duration> timeout,
      MessageLite message,
      Consumer<Operation.Builder> filler,
      Function<Result, T> reader) {
    this.expected = expected;
    this.kind = kind;
    this.timeout = timeout;
    this.bytes = message.getSerializedSize() + ENVELOPE_BYTES;
    this.filler = filler;
    this.reader = reader;
  }

  /** A change, with the client's default timeout. */
  static <T> Request<T> mutation(
      Result.OutcomeCase expected,
      MessageLite message,
      Consumer<Operation.Builder> filler,
      Function<Result, T> reader) {
    return new Request<>(expected, Call.Kind.MUTATION, Optional.empty(), message, filler, reader);
  }

  /** A request that may run twice, with the client's default timeout. */
  static <T> Request<T> repeatable(
      Result.OutcomeCase expected,
      MessageLite message,
      Consumer<Operation.Builder> filler,
      Function<Result, T> reader) {
    return new Request<>(expected, Call.Kind.REPEATABLE, Optional.empty(), message, filler, reader);
  }

  void fill(Operation.Builder operation) {
    filler.accept(operation);
  }

  Request<T> withPatience(Duration atMost) {
    patience = atMost;
    return this;
  }

  Request<T> hedgedAfter(Duration delay) {
    hedgeAfter = delay;
    return this;
  }

  /** A mutation will follow its answer, so the session opens meanwhile. */
  Request<T> beforeMutation() {
    precedesMutation = true;
    return this;
  }

  boolean precedesMutation() {
    return precedesMutation;
  }

  /** Says whether a thread waits for its end, so that it needs no executor for callbacks. */
  Request<T> blocking(boolean isAwaited) {
    isBlocking = isAwaited;
    return this;
  }

  /**
   * Tells this listener of the end before any executor does: it gets the answer, or else null. Only
   * its first call counts.
   */
  Request<T> onEnd(Consumer<@Nullable Result> listener) {
    endListener = listener;
    return this;
  }

  void failed() {
    endListener.accept(null);
  }

  boolean isBlocking() {
    return isBlocking;
  }

  /** Says which cluster its numbers come from. Call it before the request starts. */
  Request<T> of(long origin) {
    cluster = origin;
    return this;
  }

  /** The cluster that its numbers come from, if known; after the answer, the one that gave it. */
  long cluster() {
    return cluster;
  }

  /** The request as listeners see it: without id, session and deadline. */
  Operation onWire() {
    Operation.Builder operation = Operation.newBuilder();
    fill(operation);
    return operation.build();
  }

  /** How long the server may hold its answer back, because it waits for something to happen. */
  Duration patience() {
    return patience;
  }

  /** How long it may take before it is also sent to a second node; zero for any time. */
  Duration hedgeAfter() {
    return hedgeAfter;
  }

  /**
   * Reads an answer.
   *
   * @throws IllegalStateException if the answer has another type
   */
  T readChecked(Result result) {
    if (result.getOutcomeCase() != expected) {
      throw new IllegalStateException(
          "the server answered a "
              + what()
              + " with "
              + result.getOutcomeCase()
              + "; use a client of the server's version");
    }
    cluster = result.getCluster();
    endListener.accept(result);
    return reader.apply(result);
  }

  /** A verb, for messages. */
  String what() {
    return expected.name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }
}
