package dev.palisade.kv.server.etcd;

import dev.palisade.kv.access.Proof;
import dev.palisade.kv.etcd.auth.AuthError;
import dev.palisade.kv.etcd.auth.CurrentRoles;
import dev.palisade.kv.etcd.call.EtcdErrors;
import dev.palisade.kv.etcd.call.EtcdNode;
import dev.palisade.kv.etcd.gateway.Visitor;
import dev.palisade.kv.server.port.AccessGuard;
import dev.palisade.kv.server.port.AuthorizationHeader;
import dev.palisade.kv.server.port.ClientLoop;
import dev.palisade.kv.server.port.GuardedCall;
import dev.palisade.kv.server.port.MethodRule;
import io.grpc.Metadata;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the callers of the etcd port, and refuses them with the texts of etcd. Strangers reach
 * nothing but Authenticate, AuthStatus and health checks.
 *
 * <p>These clients take a refusal as final. So a call that this node's roles do not allow waits
 * until they are current, and is judged again. Only for the thread that serves clients.
 */
record EtcdAccess(
    AccessGuard guard, EtcdNode node, CurrentRoles roles, EtcdLogins logins, ClientLoop clients) {
  private static final Metadata.Key<String> TOKEN =
      Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

  private static final String AUTH_STATUS = "etcdserverpb.Auth/AuthStatus";

  /** After this code, a client logs in again and opens another stream. */
  private static final Status REVOKED =
      EtcdErrors.own(Status.UNAVAILABLE, "the caller lost its right to this stream; log in again")
          .getStatus();

  ServerInterceptor interceptor() {
    return guard.interceptor((call, rule) -> identify(call, ruleOf(call, rule)));
  }

  /** AuthStatus needs no login, but a client with an invalid token learns that it must log in. */
  private static MethodRule ruleOf(GuardedCall<?, ?> call, MethodRule rule) {
    return call.getMethodDescriptor().getFullMethodName().equals(AUTH_STATUS)
            && headerOf(call) == null
        ? MethodRule.EVERYBODY
        : rule.withoutStrangers();
  }

  private void identify(GuardedCall<?, ?> call, MethodRule rule) {
    String header = headerOf(call);
    Proof proof = header == null ? certificateOf(call) : logins.known(header);
    if (proof == null || guard.admit(call, rule, proof, () -> end(call)) != null) {
      call.whenOver(roles.await(isCurrent -> identifyAgain(call, rule, isCurrent)));
    }
  }

  private void identifyAgain(GuardedCall<?, ?> call, MethodRule rule, boolean isCurrent) {
    String header = headerOf(call);
    if (header == null) {
      judge(call, rule, certificateOf(call), isCurrent);
    } else {
      call.whenOver(
          logins.identify(call.connection(), header, proof -> judge(call, rule, proof, isCurrent)));
    }
  }

  /** As in etcd, no common name counts for JSON. */
  private Proof certificateOf(GuardedCall<?, ?> call) {
    Proof shown = guard.certificateOf(call);
    return shown instanceof Proof.Certificate(var name, _)
            && call.headers().containsKey(Visitor.SENDS_JSON)
        ? new Proof.Certificate(name)
        : shown;
  }

  private void judge(
      GuardedCall<?, ?> call, MethodRule rule, @Nullable Proof proof, boolean isCurrent) {
    if (proof == null) {
      call.revoke(AuthError.tooManyPasswords().getStatus());
      return;
    }
    Status refusal = guard.admit(call, rule, proof, () -> end(call));
    if (refusal != null && isCurrent) {
      guard.audit(call, proof);
      call.revoke(translate(refusal, call, proof).getStatus());
    } else if (refusal != null) {
      call.revoke(roles.unconfirmed(EtcdCallers.needsLeader(call.headers())).getStatus());
    }
  }

  private StatusRuntimeException translate(Status refusal, GuardedCall<?, ?> call, Proof proof) {
    if (!node.state().get().policy().isEnforced()) {
      return EtcdErrors.own(refusal, String.valueOf(refusal.getDescription()));
    }
    if (refusal.getCode() == Status.Code.PERMISSION_DENIED
        || (proof instanceof Proof.Certificate(_, var user) && !user.isEmpty())) {
      return AuthError.DENIED.exception();
    }
    return (headerOf(call) == null ? AuthError.NO_USER_NAME : AuthError.INVALID_TOKEN).exception();
  }

  /** All calls of a client share a connection. It stays, unless only the login had let it in. */
  private void end(GuardedCall<?, ?> call) {
    if (call.isAnonymous()) {
      call.connection().close(AccessGuard.LOST_ITS_RIGHT);
    } else {
      clients.run(() -> call.revoke(REVOKED));
    }
  }

  private static @Nullable String headerOf(GuardedCall<?, ?> call) {
    String token = call.headers().get(TOKEN);
    String header =
        token == null || token.isBlank() ? call.headers().get(AuthorizationHeader.KEY) : token;
    return header == null || header.isBlank() ? null : header;
  }
}
