package dev.palisade.kv.server.port;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.access.Credential;
import dev.palisade.kv.access.Policy;
import dev.palisade.kv.access.Principal;
import dev.palisade.kv.access.Proof;
import dev.palisade.kv.edge.audit.AuditTrail;
import dev.palisade.proto.kv.DiagnosticsGrpc;
import dev.palisade.proto.kv.WatchesGrpc;
import dev.palisade.raft.jobs.Jobs;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class AccessGuardTest {
  private static Policy policyOf(String... roles) throws Exception {
    String digest =
        HexFormat.of()
            .formatHex(
                MessageDigest.getInstance("SHA-256")
                    .digest("secret".getBytes(StandardCharsets.UTF_8)));
    Principal ann = new Principal("ann", List.of(roles), List.of(new Credential.Token(1, digest)));
    TreeMap<String, Principal> principals = new TreeMap<>();
    principals.put("ann", ann);
    return new Policy(true, new TreeMap<>(), principals);
  }

  @Test
  void strangersKeepNoConnectionOpenUntilTheNodeKnowsThem() throws Exception {
    AtomicReference<Policy> policy =
        new AtomicReference<>(new Policy(true, new TreeMap<>(), new TreeMap<>()));
    AccessGuard guard = new AccessGuard(policy::get, AuditTrail.NONE);
    GuardedCall<?, ?> early = watch(guard, AuthorizationHeader.proofOf("Bearer secret"));
    assertThat(early.connection().isKeptOpen()).isFalse();

    policy.set(policyOf());

    assertThat(watch(guard, Proof.NOTHING).connection().isKeptOpen()).isFalse();
    assertThat(early.connection().isKeptOpen()).isTrue();
  }

  @Test
  void theOldestCallOfStrangersMakesRoomForTheNext() throws Exception {
    Policy policy = policyOf();
    AccessGuard guard = new AccessGuard(() -> policy, AuditTrail.NONE);
    List<GuardedCall<?, ?>> calls = new ArrayList<>();
    calls.add(watch(guard, AuthorizationHeader.proofOf("Bearer secret")));

    for (int i = 0; i <= AccessGuard.MOST_CALLS_OF_STRANGERS; i++) {
      calls.add(watch(guard, Proof.NOTHING));
    }

    assertThat(calls).filteredOn(GuardedCall::isClosed).containsExactly(calls.get(1));
  }

  private static GuardedCall<?, ?> watch(AccessGuard guard, Proof proof) {
    var call =
        new GuardedCall<>(
            new RecordedCall<>(WatchesGrpc.getWatchMethod()),
            new Metadata(),
            (_, _) -> new ServerCall.Listener<>() {});
    assertThat(guard.admit(call, MethodRule.BY_OPERATION, proof, () -> {})).isNull();
    return call;
  }

  @Test
  void aStreamEndsIfItsCallerLosesItsRightWhileItBegins() throws Exception {
    AtomicReference<Policy> policy = new AtomicReference<>(policyOf("root"));
    Policy later = policyOf();
    EmbeddedChannel socket = new EmbeddedChannel();
    try (Jobs jobs = Jobs.withoutNode()) {
      Passwords passwords = new Passwords(jobs, policy::get, Runnable::run, 0);

      AccessGuard guard = new AccessGuard(policy::get, AuditTrail.NONE);
      Metadata headers = new Metadata();
      headers.put(
          Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer secret");

      Context.current()
          .withValue(ClientConnection.KEY, new ClientConnection(socket, 0))
          .call(
              () ->
                  new NativeAccess(guard, passwords, () -> true)
                      .interceptor()
                      .interceptCall(
                          new RecordedCall<>(DiagnosticsGrpc.getFollowMethod()),
                          headers,
                          (call, given) -> {
                            policy.set(later);
                            guard.endRevoked(); // On its own thread, it can come at any moment.
                            return new ServerCall.Listener<>() {};
                          }));
      guard.endRevoked();

      assertThat(socket.isOpen()).isFalse();
    }
  }
}
