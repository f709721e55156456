package dev.palisade.client.internal.engine;

import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.OperationBatch;
import dev.palisade.proto.kv.Result;
import dev.palisade.proto.kv.ResultBatch;
import dev.palisade.proto.kv.StatusResponse;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Streams that reach their node at once, and on which a test says what happens next. */
final class ScriptedStreams implements Streams {
  /** What each node says about itself; one that is missing does not answer. */
  final Map<String, StatusResponse> statuses = new LinkedHashMap<>();

  final List<Stream> opened = new ArrayList<>();
  final List<String> dropped = new ArrayList<>();
  final List<String> asked = new ArrayList<>();
  final List<String> prepared = new ArrayList<>();
  boolean isConnecting;

  /** How often a node was asked what it is. */
  int statusAsked;

  private @Nullable Timers timers;
  private long statusMillis;

  @Override
  public OperationStream create(String endpoint) {
    Stream stream = new Stream(endpoint);
    stream.isConnecting = isConnecting;
    opened.add(stream);
    return stream;
  }

  @Override
  public void askStatus(String endpoint, long timeoutMillis, StatusListener listener) {
    statusAsked++;
    asked.add(endpoint);
    StatusResponse status = statuses.get(endpoint);
    if (status == null) {
      listener.failed("no route");
    } else if (timers == null) {
      listener.answered(status);
    } else if (statusMillis > timeoutMillis) {
      timers.schedule(() -> listener.failed("too late"), timeoutMillis * 1_000_000);
    } else {
      timers.schedule(() -> listener.answered(status), statusMillis * 1_000_000);
    }
  }

  void delayStatuses(Timers by, long millis) {
    timers = by;
    statusMillis = millis;
  }

  @Override
  public void prepare(String endpoint) {
    prepared.add(endpoint);
  }

  @Override
  public boolean isConnected(String endpoint) {
    return statuses.containsKey(endpoint);
  }

  @Override
  public void dropConnection(String endpoint) {
    dropped.add(endpoint);
  }

  void say(String endpoint, String role, long term) {
    statuses.put(endpoint, StatusResponse.newBuilder().setRole(role).setTerm(term).build());
  }

  Stream last() {
    return opened.get(opened.size() - 1);
  }

  /** One stream, as its node sees it. */
  static final class Stream implements OperationStream {
    final String endpoint;
    final List<OperationBatch> batches = new ArrayList<>();
    boolean halfClosed;
    boolean isConnecting;
    boolean isSuspected;
    private @Nullable Listener listener;

    Stream(String endpoint) {
      this.endpoint = endpoint;
    }

    @Override
    public void start(Listener listener) {
      this.listener = listener;
      if (!isConnecting) {
        listener.ready();
      }
    }

    @Override
    public boolean isReady() {
      return true;
    }

    @Override
    public void send(OperationBatch batch) {
      batches.add(batch);
    }

    @Override
    public void halfClose() {
      halfClosed = true;
    }

    @Override
    public void cancel(String reason) {
      listener = null;
    }

    /** All operations that arrived, in order. */
    List<Operation> operations() {
      return batches.stream().flatMap(batch -> batch.getOperationsList().stream()).toList();
    }

    Operation lastOperation() {
      List<Operation> all = operations();
      return all.get(all.size() - 1);
    }

    void answer(Operation operation, Result.Builder result) {
      if (listener != null) {
        listener.received(
            ResultBatch.newBuilder()
                .setSuspected(isSuspected)
                .addResults(result.setId(operation.getId()))
                .build());
      }
    }

    void refuse(Operation operation, ErrorCode code, Error.Outcome outcome) {
      Error error = Error.newBuilder().setCode(code).setOutcome(outcome).setMessage("no").build();
      answer(operation, Result.newBuilder().setError(error));
    }

    void breakOff() {
      if (listener != null) {
        listener.ended("reset");
      }
    }
  }
}
