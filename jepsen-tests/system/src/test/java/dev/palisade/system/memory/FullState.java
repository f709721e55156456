package dev.palisade.system.memory;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.palisade.kv.state.command.Bounds;
import dev.palisade.proto.kv.AcquireRequest;
import dev.palisade.proto.kv.GrantLeaseRequest;
import dev.palisade.proto.kv.GrantRequest;
import dev.palisade.proto.kv.Once;
import dev.palisade.proto.kv.OpenSessionRequest;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.ProtectRequest;
import dev.palisade.proto.kv.PutRequest;
import dev.palisade.proto.kv.Result;
import dev.palisade.proto.kv.SetQuotaRequest;
import java.util.List;
import java.util.function.IntFunction;

/** Fills the tables that a state keeps in the heap, through the API. */
final class FullState {
  private static final Bounds BOUNDS = Bounds.STANDARD;
  private static final long HOUR_MILLIS = 3_600_000;

  private FullState() {}

  static void fill(OperationStream stream) throws InterruptedException {
    assertThat(
            stream.run(
                1_024,
                i ->
                    operation()
                        .setGrant(
                            GrantRequest.newBuilder()
                                .setFence(i == 0 ? "f" : "f%0255d".formatted(i))
                                .setHolder("h".repeat(256)))))
        .allMatch(Result::hasGrant);
    requireRefusal(
        "all prefixes together",
        stream.run(
            32_000,
            i ->
                operation()
                    .setProtect(
                        ProtectRequest.newBuilder().setFence("f").setPrefix(text("p%05d", i)))));
    requireRefusal(
        "1,000",
        stream.run(
            1_001,
            i ->
                operation()
                    .setSetQuota(
                        SetQuotaRequest.newBuilder()
                            .setPrefix(text("q%0255d", i))
                            .setLimitBytes(1))));
    List<Result> granted =
        stream.run(
            BOUNDS.leases() + 1,
            _ ->
                operation()
                    .setGrantLease(GrantLeaseRequest.newBuilder().setTtlMillis(HOUR_MILLIS)));
    requireRefusal("100,000 leases", granted);
    List<Long> leases =
        granted.stream()
            .filter(Result::hasGrantLease)
            .map(each -> each.getGrantLease().getLease())
            .toList();
    requireRefusal(
        "places in locks",
        stream.run(
            15_000,
            i ->
                operation()
                    .setAcquire(
                        AcquireRequest.newBuilder()
                            .setLock("%0256d".formatted(i))
                            .setLease(leases.get(i)))));
    fillSessions(stream);
    // More keys than the cache of versions holds.
    assertThat(
            stream.run(
                30_000,
                i -> operation().setPut(PutRequest.newBuilder().setKey(text("k%0400d", i)))))
        .allMatch(Result::hasPut);
  }

  private static void fillSessions(OperationStream stream) throws InterruptedException {
    List<Result> sessions =
        stream.run(
            BOUNDS.sessions(),
            _ ->
                operation()
                    .setOpenSession(OpenSessionRequest.newBuilder().setTtlMillis(HOUR_MILLIS)));
    assertThat(sessions).allMatch(Result::hasOpenSession);
    IntFunction<Once.Builder> once =
        i ->
            Once.newBuilder()
                .setSession(sessions.get(i % sessions.size()).getOpenSession().getSession())
                .setSequence(1 + i / sessions.size());
    assertThat(
            stream.run(
                BOUNDS.answers(),
                i ->
                    operation()
                        .setOnce(once.apply(i))
                        .setPut(PutRequest.newBuilder().setKey(text("s%d", i)))))
        .anyMatch(Result::hasPut);
  }

  private static void requireRefusal(String words, List<Result> results) {
    assertThat(results.stream().map(each -> each.getError().getMessage()).distinct().limit(20))
        .anyMatch(message -> message.contains(words));
  }

  private static Operation.Builder operation() {
    return Operation.newBuilder();
  }

  private static ByteString text(String format, int number) {
    return ByteString.copyFromUtf8(format.formatted(number));
  }
}
