package dev.palisade.kv.server.port;

import dev.palisade.kv.access.Caller;
import dev.palisade.kv.access.Policy;
import dev.palisade.kv.access.Proof;
import dev.palisade.kv.access.Verb;
import dev.palisade.kv.edge.admission.Connection;
import dev.palisade.kv.edge.audit.AuditTrail;
import dev.palisade.kv.edge.audit.AuditedAction;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets a call reach its service if the roles allow its caller that method, and ends running streams
 * whose callers lose that right. Each port identifies callers and words refusals in its own way;
 * see {@link NativeAccess}. Only for the thread that serves clients, unless a method says
 * otherwise.
 */
public final class AccessGuard {
  /** What the caller of the current call has shown. */
  static final Context.Key<Proof> PROOF = Context.keyWithDefault("proof", Proof.NOTHING);

  public static final String LOST_ITS_RIGHT = "its caller lost the right to it";

  static final int MOST_CALLS_OF_STRANGERS = 2_048;

  private static final Status TOO_MANY_STRANGERS =
      Status.UNAVAILABLE.withDescription(
          "more than %,d calls without a login are open, and this is the oldest; log in"
              .formatted(MOST_CALLS_OF_STRANGERS));

  private record Stranger(Proof proof, MethodRule rule) {}

  private record Running(Runnable end, Proof proof, MethodRule rule, boolean isAnonymous) {}

  private final Supplier<Policy> policy;
  private final AuditTrail trail;
  private final Map<GuardedCall<?, ?>, Running> running = new ConcurrentHashMap<>();
  private final SequencedMap<GuardedCall<?, ?>, Stranger> ofStrangers = new LinkedHashMap<>();
  private Policy strangersJudged = Policy.OPEN;
  private final SubjectSpellings spellings = new SubjectSpellings();
  private volatile Policy judged = Policy.OPEN;

  public AccessGuard(Supplier<Policy> policy, AuditTrail trail) {
    this.policy = policy;
    this.trail = trail;
  }

  /** What the caller of the current call has shown. */
  public static Proof shown() {
    return PROOF.get();
  }

  /**
   * The interceptor for a port.
   *
   * @param identify finds out who calls, now or later; it then {@linkplain #admit admits} or closes
   *     the call
   */
  public ServerInterceptor interceptor(BiConsumer<GuardedCall<?, ?>, MethodRule> identify) {
    return new ServerInterceptor() {
      @Override
      public <Q, R> ServerCall.Listener<Q> interceptCall(
          ServerCall<Q, R> plain, Metadata headers, ServerCallHandler<Q, R> next) {
        GuardedCall<Q, R> call = new GuardedCall<>(plain, headers, next);
        String method = call.getMethodDescriptor().getFullMethodName();
        MethodRule rule = MethodRule.of(method).orElse(null);
        if (rule == null) {
          call.revoke(Status.PERMISSION_DENIED.withDescription("nobody may call " + method));
        } else if (rule == MethodRule.LOGIN) {
          beginLogin(call);
        } else {
          identify.accept(call, rule);
        }
        return call.listener();
      }
    };
  }

  /** Its headers do not count, because clients send an old token. A wrong password is recorded. */
  private void beginLogin(GuardedCall<?, ?> call) {
    call.whenClosed(
        status -> {
          if (status.getCode() == Status.Code.INVALID_ARGUMENT) {
            record(call, certificateOf(call), status);
          }
        });
    countStranger(call, new Stranger(Proof.NOTHING, MethodRule.LOGIN));
    call.begin(Proof.NOTHING);
  }

  /** What the certificate of the call's connection proves. */
  public Proof certificateOf(GuardedCall<?, ?> call) {
    return spellings.respell(call.connection().certificate(call.session()), policy.get());
  }

  /**
   * Begins a call if this node's roles allow it, or ends it if its connection lacks the slot for
   * it.
   *
   * @param end ends it, from any thread, if it is a stream and its caller loses the right to it
   * @return why they do not; null if they do
   */
  public @Nullable Status admit(
      GuardedCall<?, ?> call, MethodRule rule, Proof proof, Runnable end) {
    Policy now = policy.get();
    boolean isAnonymous = call.isAnonymous();
    if (isAnonymous && isLogin(now, proof)) {
      call.connection().loggedIn();
    }
    Status refusal = refusalOf(now, proof, rule, isAnonymous);
    if (refusal != null || call.isClosed()) {
      return refusal;
    }
    recognizeStrangers(now);
    if (now.isEnforced() && !isLogin(now, proof)) {
      countStranger(call, new Stranger(proof, rule));
    } else if (keepConnection(call, rule) instanceof String why) {
      CallGuard.refuse(call, Api.noSlot(call.getMethodDescriptor().getFullMethodName(), why));
      return null;
    }
    if (rule.isAdministration()) {
      audit(call, proof);
    }
    call.begin(proof);
    if (call.getMethodDescriptor().getType() != MethodType.UNARY && !call.isClosed()) {
      running.put(call, new Running(end, proof, rule.withoutStrangers(), isAnonymous));
      call.whenOver(() -> running.remove(call));
      if (policy.get() != now) {
        judged = Policy.OPEN; // Roles changed meanwhile, and the check may have missed this stream.
      }
    }
    return null;
  }

  /** The oldest call makes room, so that probes and logins always get through. */
  private void countStranger(GuardedCall<?, ?> call, Stranger caller) {
    ofStrangers.put(call, caller);
    call.whenOver(() -> ofStrangers.remove(call));
    if (ofStrangers.size() > MOST_CALLS_OF_STRANGERS) {
      ofStrangers.pollFirstEntry().getKey().revoke(TOO_MANY_STRANGERS);
    }
  }

  /** A native stream may have begun before this node knew its principal. */
  private void recognizeStrangers(Policy now) {
    if (now == strangersJudged) {
      return;
    }
    strangersJudged = now;
    new LinkedHashMap<>(ofStrangers)
        .forEach(
            (call, caller) -> {
              if (!call.isClosed() && isLogin(now, caller.proof())) {
                ofStrangers.remove(call);
                String why = keepConnection(call, caller.rule());
                if (why != null) {
                  call.revoke(Status.RESOURCE_EXHAUSTED.withDescription(why));
                }
              }
            });
  }

  /** Keeps the connection open while the call needs it; returns why it cannot, or null. */
  private static @Nullable String keepConnection(GuardedCall<?, ?> call, MethodRule rule) {
    ClientConnection connection = call.connection();
    String method = call.getMethodDescriptor().getFullMethodName();
    connection.identified();
    boolean needsSlot = MethodRule.needsSlot(method);
    String why = needsSlot ? connection.askToStay() : null;
    if (why != null) {
      connection.refused(System.nanoTime());
      return why;
    }
    if (needsSlot || rule.isAdministration()) {
      connection.addKeepingCalls(1);
      call.whenOver(() -> connection.addKeepingCalls(-1));
    }
    return null;
  }

  /** Without roles, everybody who is let in may do everything, so a login is not enough then. */
  static boolean isLogin(Policy policy, Proof proof) {
    return policy.isEnforced() && policy.isKnown(policy.callerOf(proof));
  }

  private static @Nullable Status refusalOf(
      Policy policy, Proof proof, MethodRule rule, boolean isAnonymous) {
    if (isAnonymous && !isLogin(policy, proof)) {
      return Status.UNAUTHENTICATED.withDescription(
          "a client without a certificate needs the token or the password of a principal, and the"
              + " cluster must enforce roles");
    }
    if (!policy.isEnforced() || rule == MethodRule.EVERYBODY || rule == MethodRule.BY_OPERATION) {
      return null;
    }
    Caller caller = policy.callerOf(proof);
    if (!policy.isKnown(caller)) {
      return Status.UNAUTHENTICATED.withDescription(
          "this cluster serves only its principals, and this call is not identified as one of"
              + " theirs"
              + (proof instanceof Proof.Certificate(var name, _)
                  ? "; it showed the certificate of '" + name + "'"
                  : ""));
    }
    Verb verb = rule.verb();
    return verb == null || policy.rightsOf(caller).allows(verb)
        ? null
        : Status.PERMISSION_DENIED.withDescription(
            "principal '%s' lacks the verb %s".formatted(caller.owner(), verb.word()));
  }

  /**
   * Ends running streams whose callers have lost their right. The timer calls it every few
   * milliseconds.
   */
  void endRevoked() {
    Policy now = policy.get();
    if (now == judged) {
      return;
    }
    judged = now;
    for (Running each : running.values()) {
      if (refusalOf(now, each.proof(), each.rule(), each.isAnonymous()) != null) {
        each.end().run();
      }
    }
  }

  /** Records how this call ends. */
  public void audit(GuardedCall<?, ?> call, Proof proof) {
    call.whenClosed(status -> record(call, proof, status));
  }

  private void record(GuardedCall<?, ?> call, Proof proof, Status status) {

    Policy now = policy.get();
    boolean isStranger = now.isEnforced() && !now.isKnown(now.callerOf(proof));
    trail.add(
        new AuditedAction(
            isStranger ? AuditedAction.Kind.STRANGER : AuditedAction.Kind.ADMINISTRATION,
            Connection.userOf(proof, now),
            call.connection().from(),
            String.valueOf(call.getMethodDescriptor().getBareMethodName()),
            new byte[0],
            0,
            status.isOk() ? "done" : status.getCode().name(),
            status.getDescription() == null ? "" : status.getDescription(),
            0,
            0));
  }
}
