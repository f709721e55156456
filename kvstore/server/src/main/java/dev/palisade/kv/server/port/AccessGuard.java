package dev.palisade.kv.server.port;

import dev.palisade.kv.access.Caller;
import dev.palisade.kv.access.Policy;
import dev.palisade.kv.access.Proof;
import dev.palisade.kv.access.Rights;
import dev.palisade.kv.access.Verb;
import dev.palisade.kv.edge.audit.AuditTrail;
import dev.palisade.kv.edge.audit.AuditedAction;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * Finds out for each call who makes it, and refuses methods that the caller may not call. When
 * roles change, it ends running streams whose callers lost their right. {@link EtcdAccess} brings
 * it the callers of the etcd port. Thread-safe.
 */
public final class AccessGuard implements ServerInterceptor {
  /** What the caller of the current call has shown. */
  static final Context.Key<Proof> PROOF = Context.key("proof");

  static final Metadata.Key<String> AUTHORIZATION =
      Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

  /** In the trailers of a refusal: this node's roles may be out of date, so ask again. */
  private static final Metadata.Key<String> PROVISIONAL =
      Metadata.Key.of("palisade-provisional", Metadata.ASCII_STRING_MARSHALLER);

  static final String BEARER = "Bearer ";
  static final String BASIC = "Basic ";
  static final String LOST_ITS_RIGHT = "its caller lost the right to it";
  static final String NEEDS_LOGIN =
      "a client without a certificate needs the token or the password of a principal, and the"
          + " cluster must enforce roles";

  private record Running(Runnable end, Proof proof, MethodRule rule, boolean isAnonymous) {}

  private final Supplier<Policy> policy;
  private final BooleanSupplier isCurrent;
  private final Passwords passwords;
  private final ClientLoop clients;
  private final AuditTrail trail;
  private final Map<Object, Running> running = new ConcurrentHashMap<>();
  private final SubjectSpellings spellings = new SubjectSpellings();
  private volatile Policy judged = Policy.OPEN;

  /**
   * @param isCurrent whether this node has applied what the cluster has committed, or nearly
   */
  public AccessGuard(
      Supplier<Policy> policy,
      BooleanSupplier isCurrent,
      Passwords passwords,
      ClientLoop clients,
      AuditTrail trail) {
    this.isCurrent = isCurrent;
    this.policy = policy;
    this.passwords = passwords;
    this.clients = clients;
    this.trail = trail;
  }

  /** What the caller of the current call has shown. */
  public static Proof shown() {
    Proof shown = PROOF.get();
    return shown == null ? Proof.NOTHING : shown;
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    String method = call.getMethodDescriptor().getFullMethodName();
    MethodRule rule = MethodRule.of(method).orElse(null);
    if (rule == null) {
      return refuse(call, Status.PERMISSION_DENIED, "nobody may call " + method);
    }
    String header = headers.get(AUTHORIZATION);
    if (header == null) {
      return begin(new Beginning<>(call, headers, next, rule), certificateOf(call));
    }
    if (header.startsWith(BEARER)) {
      Proof token = new Proof.Token(digest(header.substring(BEARER.length()).strip()));
      return begin(new Beginning<>(call, headers, next, rule), token);
    }
    return checkPassword(new Beginning<>(call, headers, next, rule), header);
  }

  /** What the certificate of the current call's connection proves. */
  Proof certificateOf(ServerCall<?, ?> call) {
    return spellings.respell(ClientConnection.current().certificate(sessionOf(call)), policy.get());
  }

  private static @Nullable SSLSession sessionOf(ServerCall<?, ?> call) {
    return call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
  }

  /** A call whose handling has not begun. */
  record Beginning<Q, R>(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next, MethodRule rule) {
    /** Whether it uses TLS without a certificate. Only in the context of the call. */
    boolean isAnonymous() {
      return ClientConnection.current().isAnonymous(sessionOf(call));
    }

    Beginning<Q, R> through(ServerCall<Q, R> wrapped) {
      return new Beginning<>(wrapped, headers, next, rule);
    }
  }

  ClientLoop clients() {
    return clients;
  }

  private <Q, R> ServerCall.Listener<Q> checkPassword(Beginning<Q, R> of, String header) {
    String[] login = loginOf(header);
    if (login.length != 2) {
      return refuse(
          of.call(),
          Status.UNAUTHENTICATED,
          "the header authorization has neither a token (Bearer) nor name:password (Basic)");
    }
    Proof known = passwords.known(login[0], login[1]);
    if (known != null) {
      return begin(of, known);
    }
    DeferredListener<Q> later = new DeferredListener<>();
    Context context = Context.current();
    passwords.check(
        new PasswordQueue.Check(
            ClientConnection.current().network(),
            login[0],
            login[1],
            proof ->
                clients.run(() -> context.run(() -> later.begins(() -> beginChecked(of, proof))))));
    return later;
  }

  private <Q, R> ServerCall.Listener<Q> beginChecked(Beginning<Q, R> of, @Nullable Proof proof) {
    return proof == null
        ? refuse(
            of.call(),
            Status.RESOURCE_EXHAUSTED,
            "too many passwords are being checked; try again later, or use a token")
        : begin(of, proof);
  }

  /** The name and the password in a header; fewer than two texts if it has none. */
  static String[] loginOf(String header) {
    if (!header.startsWith(BASIC)) {
      return new String[0];
    }
    try {
      byte[] decoded = Base64.getDecoder().decode(header.substring(BASIC.length()).strip());
      return new String(decoded, StandardCharsets.UTF_8).split(":", 2);
    } catch (IllegalArgumentException malformed) {
      return new String[0];
    }
  }

  private <Q, R> ServerCall.Listener<Q> begin(Beginning<Q, R> of, Proof proof) {
    Policy now = policy.get();
    ClientConnection connection = ClientConnection.current();
    if (of.isAnonymous()) {
      if (!isLogin(now, proof)) {
        return refuse(of.call(), Status.UNAUTHENTICATED, NEEDS_LOGIN);
      }
      connection.loggedIn();
    }
    String refusal = refusalOf(now, proof, of.rule());
    if (refusal != null) {
      boolean isKnown = now.isKnown(now.callerOf(proof));
      ServerCall<Q, R> call = of.rule().isAdministration() ? audited(of.call(), proof) : of.call();
      return refuse(call, isKnown ? Status.PERMISSION_DENIED : Status.UNAUTHENTICATED, refusal);
    }
    return admit(of, proof, now, () -> connection.close(LOST_ITS_RIGHT));
  }

  /** Whether these roles let the call begin. */
  static boolean allows(Beginning<?, ?> of, Proof proof, Policy policy) {
    return (!of.isAnonymous() || isLogin(policy, proof))
        && refusalOf(policy, proof, of.rule()) == null;
  }

  /**
   * Begins a call that these roles allow.
   *
   * @param end ends it, from any thread, if it is a stream and its caller loses the right to it
   */
  <Q, R> ServerCall.Listener<Q> admit(Beginning<Q, R> of, Proof proof, Policy now, Runnable end) {
    ServerCall<Q, R> call = of.rule().isAdministration() ? audited(of.call(), proof) : of.call();
    ServerCall.Listener<Q> handling =
        Contexts.interceptCall(
            Context.current().withValue(PROOF, proof), call, of.headers(), of.next());
    if (call.getMethodDescriptor().getType() == MethodType.UNARY) {
      return handling;
    }
    Stream<Q> stream = new Stream<>(handling, new Running(end, proof, of.rule(), of.isAnonymous()));
    if (policy.get() != now) {
      judged = Policy.OPEN; // Roles changed meanwhile, and the check may have missed this stream.
    }
    return stream;
  }

  /** Without roles, everybody who is let in may do everything, so a login is not enough then. */
  static boolean isLogin(Policy policy, Proof proof) {
    return policy.isEnforced() && policy.isKnown(policy.callerOf(proof));
  }

  private static @Nullable String refusalOf(Policy policy, Proof proof, MethodRule rule) {
    if (!policy.isEnforced() || rule == MethodRule.EVERYBODY || (rule == MethodRule.BY_OPERATION)) {
      return null;
    }
    Caller caller = policy.callerOf(proof);
    if (!policy.isKnown(caller)) {
      return "this cluster serves only its principals, and this call is not identified as one of"
          + " theirs"
          + (proof instanceof Proof.Certificate(var name)
              ? "; it showed the certificate of '" + name + "'"
              : "");
    }
    Verb verb = rule.verb();
    Rights rights = policy.rightsOf(caller);
    return verb == null || rights.allows(verb)
        ? null
        : "principal '%s' lacks the verb %s".formatted(caller.owner(), verb.word());
  }

  private <Q, R> ServerCall.Listener<Q> refuse(ServerCall<Q, R> call, Status status, String why) {
    Metadata trailers = new Metadata();
    if (!isCurrent.getAsBoolean()) {
      trailers.put(PROVISIONAL, "true");
    }
    call.close(status.withDescription(why), trailers);
    return new ServerCall.Listener<>() {};
  }

  /** Ends running streams whose callers have lost their right. Call it every few milliseconds. */
  void endRevoked() {
    Policy now = policy.get();
    if (now == judged) {
      return;
    }
    judged = now;
    for (Running each : running.values()) {
      boolean isStranger =
          each.rule() == MethodRule.BY_OPERATION && !now.isKnown(now.callerOf(each.proof()));
      boolean isRefused = isStranger || refusalOf(now, each.proof(), each.rule()) != null;
      if ((now.isEnforced() && isRefused) || (each.isAnonymous() && !isLogin(now, each.proof()))) {
        each.end().run();
      }
    }
  }

  /** Records how an act of an administrator, or a call that is refused, ended. */
  <Q, R> ServerCall<Q, R> audited(ServerCall<Q, R> call, Proof proof) {
    ClientConnection connection = ClientConnection.current();
    return new SimpleForwardingServerCall<>(call) {
      @Override
      public void close(Status status, Metadata trailers) {
        Policy now = policy.get();
        String principal = now.callerOf(proof).owner();
        boolean isStranger = now.isEnforced() && !now.isKnown(now.callerOf(proof));
        String shown = proof instanceof Proof.Certificate(var name) ? name : "";
        trail.add(
            new AuditedAction(
                isStranger ? AuditedAction.Kind.STRANGER : AuditedAction.Kind.ADMINISTRATION,
                principal.isEmpty() ? shown : principal,
                connection.from(),
                String.valueOf(call.getMethodDescriptor().getBareMethodName()),
                new byte[0],
                0,
                status.isOk() ? "done" : status.getCode().name(),
                status.getDescription() == null ? "" : status.getDescription(),
                0,
                0));
        super.close(status, trailers);
      }
    };
  }

  static String digest(String token) {
    try {
      return HexFormat.of()
          .formatHex(
              MessageDigest.getInstance("SHA-256").digest(token.getBytes(StandardCharsets.UTF_8)));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java platform has SHA-256", e);
    }
  }

  /** Forgets a stream when it ends. */
  private final class Stream<Q> extends SimpleForwardingServerCallListener<Q> {
    Stream(ServerCall.Listener<Q> handling, Running what) {
      super(handling);
      running.put(this, what);
    }

    @Override
    public void onCancel() {
      running.remove(this);
      super.onCancel();
    }

    @Override
    public void onComplete() {
      running.remove(this);
      super.onComplete();
    }
  }
}
