package dev.palisade.client.internal.engine;

import com.google.protobuf.ByteString;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.GetRequest;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.PutRequest;
import dev.palisade.proto.kv.Result;
import org.jspecify.annotations.Nullable;

/** A put or a get of one key that remembers how it ended. */
final class RecordingCall extends Call {
  private final String key;

  /** Empty while it is under way. */
  String end = "";

  Runnable atEnd = () -> {};
  private long hedgeAfterNanos;

  private RecordingCall(Kind kind, String key, long deadlineNanos, long patienceNanos) {
    super(kind, deadlineNanos, 100, patienceNanos);
    this.key = key;
  }

  static RecordingCall put(String key, long deadlineNanos) {
    return new RecordingCall(Kind.MUTATION, key, deadlineNanos, 0);
  }

  static RecordingCall get(String key, long deadlineNanos) {
    return new RecordingCall(Kind.REPEATABLE, key, deadlineNanos, 0);
  }

  /** A stale get that also goes to a second node if it takes this long. */
  static RecordingCall hedgedGet(String key, long deadlineNanos, long hedgeAfterNanos) {
    RecordingCall call = new RecordingCall(Kind.STALE_READ, key, deadlineNanos, 0);
    call.hedgeAfterNanos = hedgeAfterNanos;
    return call;
  }

  /** A get that the leader may answer this much later. */
  static RecordingCall patientGet(String key, long deadlineNanos, long patienceNanos) {
    return new RecordingCall(Kind.REPEATABLE, key, deadlineNanos, patienceNanos);
  }

  @Override
  protected void fill(Operation.Builder operation) {
    ByteString bytes = ByteString.copyFromUtf8(key);
    if (kind == Kind.MUTATION) {
      operation.setPut(PutRequest.newBuilder().setKey(bytes));
    } else {
      operation.setGet(GetRequest.newBuilder().setKey(bytes));
    }
  }

  @Override
  protected long hedgeAfterNanos() {
    return hedgeAfterNanos;
  }

  private void endAs(String how) {
    end += how;
    atEnd.run();
  }

  @Override
  protected void answered(Result result) {
    endAs("answered");
  }

  @Override
  protected void refused(Error error) {
    endAs("refused: " + error.getCode());
  }

  @Override
  protected void timedOut(String why, @Nullable Error last) {
    endAs("timed out");
  }

  @Override
  protected void unknown(String why, @Nullable Error last) {
    endAs("unknown: " + why);
  }

  @Override
  protected void closed() {
    endAs("closed");
  }
}
