package dev.palisade.kv.edge;

import static com.google.protobuf.ByteString.copyFromUtf8;

import com.google.protobuf.ByteString;
import dev.palisade.kv.access.Proof;
import dev.palisade.kv.edge.admission.Connection;
import dev.palisade.proto.kv.GetRequest;
import dev.palisade.proto.kv.KeepAliveRequest;
import dev.palisade.proto.kv.OpenSessionRequest;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.OperationBatch;
import dev.palisade.proto.kv.PutRequest;
import dev.palisade.proto.kv.RangeRequest;
import dev.palisade.proto.kv.Result;
import dev.palisade.proto.kv.ResultBatch;
import java.util.ArrayList;
import java.util.List;

/** A client with one stream, which reads its answers while the test allows it. */
public final class TestClient extends Connection implements ResultStream {
  public final List<Result> results = new ArrayList<>();
  public final List<String> events = new ArrayList<>();
  public final ClientStream stream;
  public boolean needsOrder = true;

  /** Whether it finds the leader itself, and waits for none. */
  public boolean wantsRedirect;

  boolean takes = true;
  String network = "";

  /** Requested batches that it has not sent yet. */
  public int requested;

  public TestClient(OneNode node) {
    this(node, Proof.NOTHING);
  }

  TestClient(OneNode node, Proof proof) {
    super(node.monotonicNanos());
    node.connections.opened(this);
    stream = node.edge.open(this, proof, this);
  }

  /** A client of this edge. */
  public TestClient(Edge edge, long nowNanos) {
    super(nowNanos);
    stream = edge.open(this, Proof.NOTHING, this);
  }

  @Override
  public boolean needsOrder() {
    return needsOrder;
  }

  @Override
  public String network() {
    return network;
  }

  /** Sends a batch. */
  public void send(Operation.Builder... operations) {
    OperationBatch.Builder batch = OperationBatch.newBuilder().setRedirect(wantsRedirect);
    for (Operation.Builder each : operations) {
      batch.addOperations(each);
    }
    requested--;
    stream.take(batch.build());
  }

  /** Sends a batch of this many puts, numbered from this id on. */
  public void sendPuts(int firstId, int count) {
    Operation.Builder[] puts = new Operation.Builder[count];
    for (int i = 0; i < count; i++) {
      puts[i] = put(firstId + i, "k" + (firstId + i), "v");
    }
    send(puts);
  }

  public List<Long> answeredIds() {
    return results.stream().map(Result::getId).toList();
  }

  public static Operation.Builder put(long id, String key, String value) {
    return Operation.newBuilder()
        .setId(id)
        .setPut(PutRequest.newBuilder().setKey(copyFromUtf8(key)).setValue(copyFromUtf8(value)));
  }

  public static Operation.Builder get(long id, String key) {
    return Operation.newBuilder()
        .setId(id)
        .setGet(GetRequest.newBuilder().setKey(copyFromUtf8(key)));
  }

  /** Counts all keys. */
  public static Operation.Builder count(long id) {
    return Operation.newBuilder()
        .setId(id)
        .setRange(
            RangeRequest.newBuilder()
                .setRangeEnd(ByteString.copyFrom(new byte[1]))
                .setCountOnly(true));
  }

  public static Operation.Builder openSession(long id, long ttlMillis) {
    return Operation.newBuilder()
        .setId(id)
        .setOpenSession(OpenSessionRequest.newBuilder().setTtlMillis(ttlMillis));
  }

  public static Operation.Builder keepAlive(long id, long session) {
    return Operation.newBuilder()
        .setId(id)
        .setKeepAlive(KeepAliveRequest.newBuilder().setSession(session));
  }

  @Override
  public boolean isReady() {
    return takes;
  }

  @Override
  public void send(ResultBatch batch) {
    results.addAll(batch.getResultsList());
  }

  @Override
  public void request(int batches) {
    requested += batches;
  }

  @Override
  public void complete() {
    events.add("complete");
  }

  @Override
  public void refuse(String why) {
    events.add("refused: " + why);
  }

  @Override
  public void close(String why) {
    events.add("closed: " + why);
  }
}
