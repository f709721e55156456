package dev.palisade.kv.console;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.LongSerializationPolicy;
import dev.palisade.kv.history.KeyChanges;
import dev.palisade.kv.history.UndoCommand;
import dev.palisade.proto.kv.GetRequest;
import dev.palisade.proto.kv.GetResponse;
import dev.palisade.proto.kv.KvGrpc;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Reads a page of the history of a key for a browser. All its reads share one deadline. */
final class HistoryQuery {
  private static final int MOST_CHANGES = 20;
  private static final long ANSWER_MILLIS = 10_000;

  /** Numbers of 64 bits are text, as in the JSON of protobuf. */
  private static final Gson JSON =
      new GsonBuilder().setLongSerializationPolicy(LongSerializationPolicy.STRING).create();

  private final KvGrpc.KvBlockingStub leader;
  private final GetRequest first;

  /**
   * @param leader calls with the rights of the user
   * @param asked the key, and the moment at which the page begins
   */
  HistoryQuery(Channel leader, GetRequest.Builder asked) {
    this.leader =
        KvGrpc.newBlockingStub(leader).withDeadlineAfter(ANSWER_MILLIS, TimeUnit.MILLISECONDS);
    first = asked.setLastChange(true).build();
  }

  String json() {
    UndoCommand undo = new UndoCommand(first.getKey(), List.of());
    return JSON.toJson(KeyChanges.read(leader.get(first), this::at, MOST_CHANGES, undo));
  }

  private Optional<GetResponse> at(long revision) {
    try {
      return Optional.of(
          leader.get(first.toBuilder().clearAtHlc().setAtRevision(revision).build()));
    } catch (StatusRuntimeException e) {
      if (e.getStatus().getCode() == Status.Code.OUT_OF_RANGE) {
        return Optional.empty();
      }
      throw e;
    }
  }
}
