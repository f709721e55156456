package dev.palisade.kv.server.port;

import dev.palisade.kv.access.Policy;
import dev.palisade.kv.access.Proof;
import dev.palisade.kv.etcd.auth.AuthError;
import dev.palisade.kv.etcd.auth.CurrentRoles;
import dev.palisade.kv.etcd.auth.EtcdAuth;
import dev.palisade.kv.etcd.call.EtcdErrors;
import dev.palisade.kv.etcd.call.EtcdNode;
import dev.palisade.kv.server.port.AccessGuard.Beginning;
import io.grpc.Context;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.time.InstantSource;
import org.jspecify.annotations.Nullable;

/**
 * Brings the callers of the etcd port to the {@link AccessGuard}: it reads their headers, and
 * refuses them with the texts of etcd. Strangers reach nothing but Authenticate and health checks.
 *
 * <p>These clients take a refusal as final. So a call that this node's roles do not allow waits
 * until they are current, and is judged again. Only for the thread that serves clients.
 */
public final class EtcdAccess implements ServerInterceptor {
  private static final Metadata.Key<String> TOKEN =
      Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

  /** After this code, a client logs in again and opens another stream. */
  private static final Status REVOKED =
      EtcdErrors.own(Status.UNAVAILABLE, "the caller lost its right to this stream; log in again")
          .getStatus();

  private final AccessGuard guard;
  private final EtcdNode node;
  private final CurrentRoles roles;
  private final EtcdLogins logins;

  public EtcdAccess(AccessGuard guard, EtcdNode node, Passwords passwords) {
    this.guard = guard;
    this.node = node;
    roles = new CurrentRoles(node);
    logins = new EtcdLogins(this::policy, passwords, guard.clients(), InstantSource.system());
  }

  /** The service that gives the tokens which this class accepts. */
  public EtcdAuth service() {
    return new EtcdAuth(node, roles, logins);
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    MethodRule rule = MethodRule.of(call.getMethodDescriptor().getFullMethodName()).orElse(null);
    if (rule == null) {
      return guard.interceptCall(call, headers, next); // It refuses the call.
    }
    if (rule == MethodRule.LOGIN) {
      return next.startCall(auditingWrongPasswords(call), headers); // Clients send an old token.
    }
    MethodRule needed = rule == MethodRule.BY_OPERATION ? MethodRule.PRINCIPAL : rule;
    Beginning<Q, R> of = new Beginning<>(call, headers, next, needed);
    String header = headerOf(headers);
    Proof proof = header == null ? guard.certificateOf(call) : logins.known(header);
    Policy now = policy();
    return proof != null && AccessGuard.allows(of, proof, now)
        ? admit(of, proof, now)
        : new Undecided<>(of, header).await();
  }

  private static @Nullable String headerOf(Metadata headers) {
    String token = headers.get(TOKEN);
    String header =
        token == null || token.isBlank() ? headers.get(AccessGuard.AUTHORIZATION) : token;
    return header == null || header.isBlank() ? null : header;
  }

  private <Q, R> ServerCall.Listener<Q> admit(Beginning<Q, R> of, Proof proof, Policy now) {
    ClientConnection connection = ClientConnection.current();
    boolean isAnonymous = of.isAnonymous();
    if (isAnonymous) {
      connection.loggedIn();
    }
    // A connection without a certificate may stay only because of its login.
    if (isAnonymous || of.call().getMethodDescriptor().getType() == MethodType.UNARY) {
      return guard.admit(of, proof, now, () -> connection.close(AccessGuard.LOST_ITS_RIGHT));
    }
    RevocableStream<Q, R> stream = new RevocableStream<>(of.call());
    Runnable end = () -> guard.clients().run(() -> stream.revoke(REVOKED));
    return stream.servedBy(guard.admit(of.through(stream), proof, now, end));
  }

  private <Q, R> ServerCall<Q, R> auditingWrongPasswords(ServerCall<Q, R> call) {
    ServerCall<Q, R> audited = guard.audited(call, guard.certificateOf(call));
    return new SimpleForwardingServerCall<>(call) {
      @Override
      public void close(Status status, Metadata trailers) {
        (status.getCode() == Status.Code.INVALID_ARGUMENT ? audited : call).close(status, trailers);
      }
    };
  }

  private Policy policy() {
    return node.state().get().policy();
  }

  /** A call that waits for current roles, and then perhaps for the check of its password. */
  private final class Undecided<Q, R> extends SimpleForwardingServerCall<Q, R> {
    private final Beginning<Q, R> of;
    private final @Nullable String header;
    private final Context context = Context.current();
    private final DeferredListener<Q> later = new DeferredListener<>();
    private boolean hasBegun;
    private int requested;

    Undecided(Beginning<Q, R> of, @Nullable String header) {
      super(of.call());
      this.of = of.through(this);
      this.header = header;
    }

    ServerCall.Listener<Q> await() {
      Runnable withdraw = roles.await(isCurrent -> context.run(() -> identify(isCurrent)));
      return new SimpleForwardingServerCallListener<>(later) {
        @Override
        public void onCancel() {
          withdraw.run();
          super.onCancel();
        }
      };
    }

    /** No request arrives before the service has begun, so the guard of calls sees its failure. */
    @Override
    public void request(int messages) {
      if (hasBegun) {
        super.request(messages);
      } else {
        requested = Math.clamp((long) requested + messages, 0, Integer.MAX_VALUE);
      }
    }

    private void identify(boolean isCurrent) {
      if (header == null) {
        begin(guard.certificateOf(this), isCurrent);
      } else {
        logins.identify(
            ClientConnection.current(),
            header,
            proof -> context.run(() -> begin(proof, isCurrent)));
      }
    }

    private void begin(@Nullable Proof proof, boolean isCurrent) {
      later.begins(() -> decide(proof, isCurrent));
      hasBegun = true;
      if (requested > 0) {
        request(requested);
      }
    }

    private ServerCall.Listener<Q> decide(@Nullable Proof proof, boolean isCurrent) {
      Policy now = policy();
      if (proof != null && AccessGuard.allows(of, proof, now)) {
        return admit(of, proof, now);
      }
      if (proof == null || !isCurrent) {
        AuthError error = proof == null ? AuthError.BUSY : AuthError.NO_LEADER;
        close(error.exception().getStatus(), new Metadata());
      } else {
        if (AccessGuard.isLogin(now, proof)) {
          ClientConnection.current().loggedIn();
        }
        guard.audited(this, proof).close(refusalOf(proof, now), new Metadata());
      }
      return new ServerCall.Listener<>() {};
    }

    private Status refusalOf(Proof proof, Policy now) {
      if (!now.isEnforced()) {
        return EtcdErrors.own(Status.UNAUTHENTICATED, AccessGuard.NEEDS_LOGIN).getStatus();
      }
      AuthError ofStranger = header == null ? AuthError.NO_USER_NAME : AuthError.INVALID_TOKEN;
      AuthError error = now.isKnown(now.callerOf(proof)) ? AuthError.DENIED : ofStranger;
      return error.exception().getStatus();
    }
  }
}
