package dev.palisade.kv.migration.live;

import dev.palisade.kv.state.command.Limits;
import dev.palisade.kv.state.command.RequestLimits;
import dev.palisade.kv.state.keys.ForeignHistory;
import dev.palisade.kv.state.keys.Version;
import dev.palisade.proto.etcd.AuthGrpc;
import dev.palisade.proto.etcd.AuthenticateRequest;
import dev.palisade.proto.etcd.KVGrpc;
import dev.palisade.proto.etcd.LeaseGrpc;
import dev.palisade.proto.etcd.LeaseLeasesRequest;
import dev.palisade.proto.etcd.LeaseStatus;
import dev.palisade.proto.etcd.LeaseTimeToLiveRequest;
import dev.palisade.proto.etcd.MaintenanceGrpc;
import dev.palisade.proto.etcd.RangeRequest;
import dev.palisade.proto.etcd.RangeResponse;
import dev.palisade.proto.etcd.SnapshotRequest;
import dev.palisade.proto.etcd.SnapshotResponse;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Reads a running etcd. Calls throw gRPC's exceptions. Not thread-safe. */
public final class EtcdSource implements AutoCloseable {
  private static final long CALL_SECONDS = 60;
  private static final int MOST_PAGE_BYTES =
      EtcdPages.MOST_KEYS * (RequestLimits.ORIGINAL.valueBytes() + 2 * Limits.KEY_BYTES);
  private static final int MOST_LOGINS_OF_A_CALL = 3;

  private final ManagedChannel connection;
  private Channel channel;
  private @Nullable AuthenticateRequest login;

  public EtcdSource(ManagedChannelBuilder<?> builder) {
    connection = builder.maxInboundMessageSize(MOST_PAGE_BYTES).build();
    channel = connection;
  }

  /** Logs in now, and again whenever etcd no longer accepts the token. */
  public void logIn(String name, String password) {
    login = AuthenticateRequest.newBuilder().setName(name).setPassword(password).build();
    authenticate(login);
  }

  /** Null if the certificate names the user, or nothing does. */
  public @Nullable AuthenticateRequest login() {
    return login;
  }

  /** The newest revision, and the number of its keys. */
  RangeResponse count() {
    return range(
        RangeRequest.newBuilder()
            .setKey(EtcdPages.ZERO)
            .setRangeEnd(EtcdPages.ZERO)
            .setCountOnly(true)
            .build());
  }

  /** Writes the member's snapshot file, and reports how many bytes it has so far. */
  void save(Path file, LongConsumer progress) throws IOException {
    try {
      var _ = call(() -> receive(file, progress));
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  /** Passes on all keys of a revision, ascending. */
  void scan(long revision, Consumer<Version> each) {
    EtcdPages pages = new EtcdPages(revision);
    for (boolean more = true; more; ) {
      RangeResponse page = next(pages);
      for (var pair : page.getKvsList()) {
        each.accept(
            new Version(
                pair.getKey().toByteArray(),
                pair.getValue().toByteArray(),
                pair.getValue().size(),
                pair.getModRevision(),
                0,
                pair.getCreateRevision(),
                pair.getVersion(),
                ForeignHistory.hlcOf(pair.getModRevision()),
                pair.getLease(),
                Version.Digest.NONE));
      }
      more = pages.advance(page);
    }
  }

  List<Long> leases() {
    return call(() -> leaseCalls().leaseLeases(LeaseLeasesRequest.getDefaultInstance()))
        .getLeasesList()
        .stream()
        .map(LeaseStatus::getID)
        .toList();
  }

  /** With which it was granted; 0 once it has ended. */
  long ttlMillis(long lease) {
    LeaseTimeToLiveRequest request = LeaseTimeToLiveRequest.newBuilder().setID(lease).build();
    return 1_000 * call(() -> leaseCalls().leaseTimeToLive(request)).getGrantedTTL();
  }

  private RangeResponse next(EtcdPages pages) {
    while (true) {
      try {
        return range(pages.request());
      } catch (StatusRuntimeException e) {
        if (e.getStatus().getCode() != Status.Code.RESOURCE_EXHAUSTED || !pages.shorten()) {
          throw e;
        }
      }
    }
  }

  private LeaseGrpc.LeaseBlockingStub leaseCalls() {
    return LeaseGrpc.newBlockingStub(channel).withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS);
  }

  /** The whole may take any time, but no piece may. */
  private long receive(Path file, LongConsumer progress) {
    var pieces =
        ClientCalls.blockingV2ServerStreamingCall(
            channel,
            MaintenanceGrpc.getSnapshotMethod(),
            CallOptions.DEFAULT,
            SnapshotRequest.getDefaultInstance());
    long bytes = 0;
    try (OutputStream output = Files.newOutputStream(file)) {
      for (SnapshotResponse piece;
          (piece = pieces.read(CALL_SECONDS, TimeUnit.SECONDS)) != null; ) {
        piece.getBlob().writeTo(output);
        bytes += piece.getBlob().size();
        progress.accept(bytes);
      }
      return bytes;
    } catch (StatusException e) {
      throw e.getStatus().asRuntimeException();
    } catch (TimeoutException e) {
      throw Status.DEADLINE_EXCEEDED
          .withDescription("it sent nothing for " + CALL_SECONDS + " s")
          .asRuntimeException();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw Status.CANCELLED.withCause(e).asRuntimeException();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private RangeResponse range(RangeRequest request) {
    return call(
        () ->
            KVGrpc.newBlockingStub(channel)
                .withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS)
                .range(request));
  }

  private <T> T call(Supplier<T> read) {
    for (int logins = 0; ; logins++) {
      try {
        return read.get();
      } catch (StatusRuntimeException e) {
        if (login == null || logins == MOST_LOGINS_OF_A_CALL || !needsLogin(e.getStatus())) {
          throw e;
        }
        authenticate(login);
      }
    }
  }

  /**
   * A token expires. A signed one also ends with any change of users or roles. The call Snapshot
   * says so only in its text.
   */
  private static boolean needsLogin(Status status) {
    return status.getCode() == Status.Code.UNAUTHENTICATED
        || String.valueOf(status.getDescription())
            .matches(".*(invalid auth token|revision (of auth store|in header) is old)");
  }

  private void authenticate(AuthenticateRequest request) {
    String token =
        AuthGrpc.newBlockingStub(connection)
            .withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS)
            .authenticate(request)
            .getToken();
    Metadata headers = new Metadata();
    headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
    channel =
        ClientInterceptors.intercept(
            connection, MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  @Override
  public void close() {
    connection.shutdownNow();
  }
}
