package dev.palisade.cli.backup;

import com.google.protobuf.ByteString;
import dev.palisade.kv.state.command.Outcome.KeyValue;
import dev.palisade.proto.etcd.AuthGrpc;
import dev.palisade.proto.etcd.AuthenticateRequest;
import dev.palisade.proto.etcd.KVGrpc;
import dev.palisade.proto.etcd.LeaseGrpc;
import dev.palisade.proto.etcd.LeaseLeasesRequest;
import dev.palisade.proto.etcd.LeaseStatus;
import dev.palisade.proto.etcd.LeaseTimeToLiveRequest;
import dev.palisade.proto.etcd.RangeRequest;
import dev.palisade.proto.etcd.RangeResponse;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Reads a running etcd. Calls throw gRPC's exceptions. Not thread-safe. */
final class EtcdSource implements AutoCloseable {
  private static final ByteString EVERYTHING = ByteString.copyFrom(new byte[1]);
  private static final long CALL_SECONDS = 60;
  private static final int MOST_PAGE_BYTES = 32 << 20;
  private static final int MOST_PAGE_KEYS = 20_000;

  private final ManagedChannel connection;
  private Channel channel;

  EtcdSource(ManagedChannelBuilder<?> builder) {
    connection = builder.maxInboundMessageSize(MOST_PAGE_BYTES).build();
    channel = connection;
  }

  void logIn(String name, String password) {
    String token =
        AuthGrpc.newBlockingStub(connection)
            .withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS)
            .authenticate(
                AuthenticateRequest.newBuilder().setName(name).setPassword(password).build())
            .getToken();
    Metadata headers = new Metadata();
    headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
    channel =
        ClientInterceptors.intercept(
            connection, MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  /** The newest revision, and the number of its keys. */
  RangeResponse count() {
    return range(RangeRequest.newBuilder().setKey(EVERYTHING).setCountOnly(true));
  }

  /** Passes on all keys of a revision, ascending. */
  void scan(long revision, Consumer<KeyValue> each) {
    RangeRequest.Builder next =
        RangeRequest.newBuilder().setKey(EVERYTHING).setRevision(revision).setLimit(16);
    for (boolean more = true; more; ) {
      RangeResponse page = page(next);
      page.getKvsList()
          .forEach(
              pair ->
                  each.accept(
                      new KeyValue(
                          pair.getKey().toByteArray(),
                          pair.getValue().toByteArray(),
                          pair.getCreateRevision(),
                          pair.getModRevision(),
                          pair.getVersion(),
                          0,
                          pair.getLease())));
      more = page.getMore() && page.getKvsCount() > 0;
      if (more) {
        next.setKey(page.getKvsList().getLast().getKey().concat(EVERYTHING));
      }
      if (page.getSerializedSize()
          < MOST_PAGE_BYTES / 8) { // Each page costs etcd a count of the rest.
        next.setLimit(Math.min(MOST_PAGE_KEYS, 2 * next.getLimit()));
      }
    }
  }

  private RangeResponse page(RangeRequest.Builder request) {
    while (true) {
      try {
        return range(request);
      } catch (StatusRuntimeException e) {
        if (e.getStatus().getCode() != Status.Code.RESOURCE_EXHAUSTED || request.getLimit() == 1) {
          throw e;
        }
        request.setLimit(Math.max(1, request.getLimit() / 8));
      }
    }
  }

  private RangeResponse range(RangeRequest.Builder request) {
    return KVGrpc.newBlockingStub(channel)
        .withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS)
        .range(request.setRangeEnd(EVERYTHING).build());
  }

  List<Long> leases() {
    return leaseCalls()
        .leaseLeases(LeaseLeasesRequest.getDefaultInstance())
        .getLeasesList()
        .stream()
        .map(LeaseStatus::getID)
        .toList();
  }

  /** With which it was granted; a second for one that has ended since its keys were read. */
  long ttlMillis(long lease) {
    return 1_000
        * Math.max(
            1,
            leaseCalls()
                .leaseTimeToLive(LeaseTimeToLiveRequest.newBuilder().setID(lease).build())
                .getGrantedTTL());
  }

  private LeaseGrpc.LeaseBlockingStub leaseCalls() {
    return LeaseGrpc.newBlockingStub(channel).withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS);
  }

  @Override
  public void close() {
    connection.shutdownNow();
  }
}
