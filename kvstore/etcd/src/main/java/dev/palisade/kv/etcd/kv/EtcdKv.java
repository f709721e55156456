package dev.palisade.kv.etcd.kv;

import dev.palisade.kv.etcd.call.EtcdCall;
import dev.palisade.kv.etcd.call.EtcdNode;
import dev.palisade.kv.state.command.Limits;
import dev.palisade.proto.etcd.CompactionRequest;
import dev.palisade.proto.etcd.CompactionResponse;
import dev.palisade.proto.etcd.DeleteRangeRequest;
import dev.palisade.proto.etcd.DeleteRangeResponse;
import dev.palisade.proto.etcd.KVGrpc;
import dev.palisade.proto.etcd.PutRequest;
import dev.palisade.proto.etcd.PutResponse;
import dev.palisade.proto.etcd.RangeRequest;
import dev.palisade.proto.etcd.RangeResponse;
import dev.palisade.proto.etcd.RangeStreamResponse;
import dev.palisade.proto.etcd.TxnRequest;
import dev.palisade.proto.etcd.TxnResponse;
import dev.palisade.proto.kv.Operation;
import io.grpc.BindableService;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;

/**
 * etcd's service KV. Bound with {@link #bindService}, it also answers large ranges, which never
 * exist as one object. Bound with {@link KVGrpc#bindService}, it refuses them.
 */
public final class EtcdKv implements BindableService, KVGrpc.AsyncService {
  private final EtcdNode node;
  private final KvRequests requests;
  private final LargeRanges largeRanges;

  public EtcdKv(EtcdNode node) {
    this.node = node;
    requests = new KvRequests(node);
    largeRanges = new LargeRanges(node);
  }

  @Override
  public void range(RangeRequest request, StreamObserver<RangeResponse> observer) {
    EtcdCall<RangeResponse> call = new EtcdCall<>(node, observer);
    requests.range(call, request, call::answer);
  }

  @Override
  public void rangeStream(RangeRequest request, StreamObserver<RangeStreamResponse> observer) {
    new StreamedRange(node, observer).run(requests, request);
  }

  @Override
  public void put(PutRequest request, StreamObserver<PutResponse> observer) {
    EtcdCall<PutResponse> call = new EtcdCall<>(node, observer);
    requests.put(call, request, call::answer);
  }

  @Override
  public void deleteRange(
      DeleteRangeRequest request, StreamObserver<DeleteRangeResponse> observer) {
    EtcdCall<DeleteRangeResponse> call = new EtcdCall<>(node, observer);
    requests.deleteRange(call, request, call::answer);
  }

  @Override
  public void txn(TxnRequest request, StreamObserver<TxnResponse> observer) {
    EtcdCall<TxnResponse> call = new EtcdCall<>(node, observer);
    requests.txn(call, request, call::answer);
  }

  @Override
  public void compact(CompactionRequest request, StreamObserver<CompactionResponse> observer) {
    EtcdCall<CompactionResponse> call = new EtcdCall<>(node, observer);
    KvRequests.refusing(call, () -> new Compactions(node).run(call, request.getRevision()));
  }

  @Override
  public ServerServiceDefinition bindService() {
    MethodDescriptor<RangeRequest, RangeResponse> range = KVGrpc.getRangeMethod();
    List<ServerMethodDefinition<?, ?>> methods =
        new ArrayList<>(KVGrpc.bindService(this).getMethods());
    methods.removeIf(method -> method.getMethodDescriptor().equals(range));
    methods.add(
        ServerMethodDefinition.create(
            range.toBuilder(range.getRequestMarshaller(), new Serialized()).build(),
            ServerCalls.asyncUnaryCall(this::rangeOfAnySize)));

    ServiceDescriptor.Builder descriptor =
        ServiceDescriptor.newBuilder(KVGrpc.SERVICE_NAME)
            .setSchemaDescriptor(KVGrpc.getServiceDescriptor().getSchemaDescriptor());
    methods.forEach(method -> descriptor.addMethod(method.getMethodDescriptor()));
    ServerServiceDefinition.Builder service = ServerServiceDefinition.builder(descriptor.build());
    methods.forEach(service::addMethod);
    return service.build();
  }

  private void rangeOfAnySize(RangeRequest request, StreamObserver<InputStream> observer) {
    EtcdCall<InputStream> call = new EtcdCall<>(node, observer);
    if (!new RangeShape(request).comesInPieces()) {
      requests.range(call, request, answer -> LargeRanges.send(call, answer));
      return;
    }
    KvRequests.refusing(
        call,
        () -> {
          RequestChecks.check(request);
          Operation whole = requests.operations(call.caller()).range(request).build();
          largeRanges.answer(
              call, () -> new RangeContinuation(node, call, request, whole, Limits.ANSWER_BYTES));
        });
  }

  /** For messages that are serialized already. */
  private static final class Serialized implements MethodDescriptor.Marshaller<InputStream> {
    @Override
    public InputStream stream(InputStream message) {
      return message;
    }

    @Override
    public InputStream parse(InputStream message) {
      return message;
    }
  }
}
