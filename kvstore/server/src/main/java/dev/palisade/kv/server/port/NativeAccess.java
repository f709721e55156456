package dev.palisade.kv.server.port;

import dev.palisade.kv.access.Proof;
import dev.palisade.kv.etcd.auth.LoginTokens.Login;
import dev.palisade.kv.etcd.auth.PasswordChecks;
import io.grpc.Metadata;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the callers of the native port. It refuses at once, and says if its roles may lag.
 *
 * @param isCurrent whether this node has applied what the cluster has committed, or nearly
 */
public record NativeAccess(AccessGuard guard, Passwords passwords, BooleanSupplier isCurrent) {
  /** In the trailers of a refusal: this node's roles may be out of date, so ask again. */
  private static final Metadata.Key<String> PROVISIONAL =
      Metadata.Key.of("palisade-provisional", Metadata.ASCII_STRING_MARSHALLER);

  private static final Status MALFORMED =
      Status.UNAUTHENTICATED.withDescription(
          "the header authorization has neither a token (Bearer) nor name:password (Basic)");

  ServerInterceptor interceptor() {
    return guard.interceptor(this::identify);
  }

  private void identify(GuardedCall<?, ?> call, MethodRule rule) {
    String header = call.headers().get(AuthorizationHeader.KEY);
    if (header == null) {
      judge(call, rule, guard.certificateOf(call));
    } else if (header.startsWith(AuthorizationHeader.BEARER)) {
      judge(call, rule, AuthorizationHeader.proofOf(header));
    } else if (AuthorizationHeader.loginIn(header) instanceof Login login) {
      call.whenOver(passwords.check(call.connection(), login, proof -> judge(call, rule, proof)));
    } else {
      refuse(call, MALFORMED);
    }
  }

  private void judge(GuardedCall<?, ?> call, MethodRule rule, @Nullable Proof proof) {
    if (proof == null) {
      refuse(call, Status.RESOURCE_EXHAUSTED.withDescription(PasswordChecks.TOO_MANY));
      return;
    }
    Status refusal =
        guard.admit(call, rule, proof, () -> call.connection().close(AccessGuard.LOST_ITS_RIGHT));
    if (refusal != null) {
      if (rule.isAdministration()) {
        guard.audit(call, proof);
      }
      refuse(call, refusal);
    }
  }

  private void refuse(GuardedCall<?, ?> call, Status status) {
    Metadata trailers = new Metadata();
    if (!isCurrent.getAsBoolean()) {
      trailers.put(PROVISIONAL, "true");
    }
    call.close(status, trailers);
  }
}
