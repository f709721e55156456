package dev.palisade.client;

import dev.palisade.client.internal.engine.EngineSettings;
import dev.palisade.client.internal.engine.EngineThread;
import dev.palisade.client.internal.transport.Dispatcher;
import dev.palisade.client.internal.transport.Identity;
import dev.palisade.client.internal.transport.JvmPlatform;
import dev.palisade.client.internal.transport.WatchDispatcher;
import dev.palisade.internal.tls.Tls;
import dev.palisade.internal.tls.TlsFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The settings of a client. Not thread-safe. */
public final class PalisadeClientBuilder {
  private List<String> endpoints = List.of();
  private Duration timeout = Duration.ofSeconds(10);
  private boolean exactlyOnce = true;
  private Duration sessionTtl = Duration.ofSeconds(60);
  private Duration connectTimeout = Duration.ofMillis(500);
  private Duration leaderSilence = Duration.ofMillis(250);
  private int maxPendingOperations = 16_384;
  private long maxPendingBytes = 64L << 20;
  private @Nullable Executor callbackExecutor;
  private Consumer<Acknowledgement> acknowledgements = ignored -> {};
  private Supplier<String> traceParents = () -> "";
  private @Nullable Consumer<List<CallStage>> stages;
  private @Nullable CallListener callListener;
  private @Nullable String httpProxy;
  private @Nullable Supplier<TlsFiles> tls;
  private @Nullable String authorization;

  PalisadeClientBuilder() {}

  /**
   * The client ports of some or all nodes, as host:port or as URLs. One text may list several,
   * separated by commas. The client tries the first one first. With https and without {@link
   * #tls(Path)}, it trusts the CAs of the JVM and the machine.
   */
  public PalisadeClientBuilder endpoints(String... hostsAndPorts) {
    return endpoints(List.of(hostsAndPorts));
  }

  /**
   * The client ports of some or all nodes, as host:port or as URLs. One text may list several,
   * separated by commas. The client tries the first one first. With https and without {@link
   * #tls(Path)}, it trusts the CAs of the JVM and the machine.
   */
  public PalisadeClientBuilder endpoints(List<String> hostsAndPorts) {
    endpoints = hostsAndPorts.stream().flatMap(list -> Endpoints.split(list).stream()).toList();
    return this;
  }

  /** The timeout of calls that set none; 10 s by default. */
  public PalisadeClientBuilder timeout(Duration timeout) {
    this.timeout = Timeouts.requirePositive(timeout);
    return this;
  }

  /**
   * Whether mutations use a session, so that each takes effect only once even if the client sends
   * it several times; true by default. Without a session, the client does not retry a mutation
   * whose outcome is unknown.
   */
  public PalisadeClientBuilder exactlyOnce(boolean exactlyOnce) {
    this.exactlyOnce = exactlyOnce;
    return this;
  }

  /**
   * How long the session lives without a message from this client, 1 s to 24 h; 60 s by default.
   */
  public PalisadeClientBuilder sessionTtl(Duration sessionTtl) {
    if (sessionTtl.compareTo(Duration.ofSeconds(1)) < 0) {
      throw new IllegalArgumentException("sessionTtl must be at least 1 s, was " + sessionTtl);
    }
    this.sessionTtl = Timeouts.requirePositive(sessionTtl);
    return this;
  }

  /**
   * How long an attempt to connect may take before the client tries another node; 500 ms by
   * default.
   */
  public PalisadeClientBuilder connectTimeout(Duration connectTimeout) {
    this.connectTimeout = Timeouts.requirePositive(connectTimeout);
    return this;
  }

  /**
   * How long the leader may be silent while calls wait for it; 250 ms by default. After that, the
   * client asks the other nodes whether one of them leads. That costs each node a small call. If
   * the leader is only slow, the calls stay with it.
   */
  public PalisadeClientBuilder leaderSilence(Duration leaderSilence) {
    this.leaderSilence = Timeouts.requirePositive(leaderSilence);
    return this;
  }

  /**
   * How many calls may be in flight, 1 to 1,048,576; 16,384 by default. Beyond this, a blocking
   * call waits until another one ends, and an asynchronous call fails with {@link
   * OverloadedException}.
   */
  public PalisadeClientBuilder maxPendingOperations(int operations) {
    if (operations < 1 || operations > Capacity.MAX_OPERATIONS) {
      throw new IllegalArgumentException(
          "maxPendingOperations must be 1 to " + Capacity.MAX_OPERATIONS + ", was " + operations);
    }
    maxPendingOperations = operations;
    return this;
  }

  /**
   * How many bytes of calls may be in flight; 64 MiB by default. Beyond this, calls wait or fail as
   * with {@link #maxPendingOperations}.
   */
  public PalisadeClientBuilder maxPendingBytes(long bytes) {
    if (bytes < 1 || bytes > Capacity.MAX_BYTES) {
      throw new IllegalArgumentException(
          "maxPendingBytes must be 1 to " + Capacity.MAX_BYTES + ", was " + bytes);
    }
    maxPendingBytes = bytes;
    return this;
  }

  /**
   * Completes futures and so runs their callbacks. By default the client's own thread does; this
   * saves a thread switch, but a callback must not block it. Blocking calls do not use the
   * executor. A future completes on another thread if the executor rejects it, or has not run it by
   * the deadline of its call.
   */
  public PalisadeClientBuilder callbackExecutor(Executor executor) {
    callbackExecutor = executor;
    return this;
  }

  /**
   * Receives the leader that answered each successful call, just before its future completes and on
   * the same thread. It must not block. Not called for stale reads, which any node answers, nor if
   * the server does not name the leader.
   */
  public PalisadeClientBuilder onAcknowledgement(Consumer<Acknowledgement> listener) {
    acknowledgements = listener;
    return this;
  }

  /**
   * Asks the nodes where the time of each call goes. The listener gets the stages of each call that
   * succeeds, as {@link #onAcknowledgement} does, and of each attempt that a node admitted and that
   * then failed. It must not block or throw.
   */
  public PalisadeClientBuilder onStages(Consumer<List<CallStage>> listener) {
    stages = listener;
    return this;
  }

  /**
   * Lets the nodes take part in the traces of your program. The supplier returns the current span
   * as a traceparent of W3C Trace Context, or an empty text; it is called on the thread that makes
   * a call. The nodes add their spans if it is sampled and they have a collector ({@code
   * trace-to}).
   */
  public PalisadeClientBuilder traceParent(Supplier<String> current) {
    traceParents = current;
    return this;
  }

  /**
   * Adds a listener that hears the beginning and the end of each call, for metrics, traces or
   * histories. It does not hear how the client renews its leases.
   */
  public PalisadeClientBuilder onCalls(CallListener listener) {
    if (listener != null) {
      CallListener guarded = new GuardedListener(listener);
      callListener = callListener == null ? guarded : callListener.and(guarded);
    }
    return this;
  }

  /**
   * An HTTP proxy for all connections, as host:port (RFC 9110, CONNECT). By default, the JVM's
   * proxy settings for {@code https} apply; these exclude connections to this machine.
   */
  public PalisadeClientBuilder httpProxy(String hostAndPort) {
    Endpoints.requireValid(hostAndPort);
    httpProxy = hostAndPort;
    return this;
  }

  /**
   * Connects over TLS 1.3, with the identity in this folder: {@code tls.crt} with the client's
   * certificate, {@code tls.key} with its key, {@code ca.crt} with the CAs that sign the nodes'
   * certificates. The client notices within seconds when the files change. A client with a {@link
   * #token} or a password needs only {@code ca.crt}, if the nodes do not require certificates.
   */
  public PalisadeClientBuilder tls(Path folder) {
    tls = folder == null ? null : () -> TlsFiles.ofClientFolder(folder);
    return this;
  }

  /**
   * As {@link #tls(Path)}, with PEM files of any name, such as those that etcdctl takes.
   *
   * @param authorities the CAs that sign the nodes' certificates; null for those of the JVM
   * @param certificate of this client; null for none
   * @param key of that certificate
   * @throws IllegalArgumentException if only one of the last two is null
   */
  public PalisadeClientBuilder tls(
      @Nullable Path authorities, @Nullable Path certificate, @Nullable Path key) {
    TlsFiles files = TlsFiles.of(authorities, certificate, key);
    tls = () -> files;
    return this;
  }

  /**
   * Authenticates this client with a token; see {@link Roles#addToken}. Use it only with {@link
   * #tls}: otherwise the token crosses the network unencrypted.
   */
  public PalisadeClientBuilder token(String token) {
    authorization = "Bearer " + token;
    return this;
  }

  /**
   * Authenticates this client with a password. Use it only with {@link #tls(Path)}: otherwise the
   * password crosses the network unencrypted.
   */
  public PalisadeClientBuilder password(String principal, String password) {
    byte[] login = (principal + ":" + password).getBytes(StandardCharsets.UTF_8);
    authorization = "Basic " + Base64.getEncoder().encodeToString(login);
    return this;
  }

  /**
   * Creates the client; it connects when it is first used.
   *
   * @throws IllegalArgumentException if no endpoint was given, one has http although the client
   *     uses TLS, or the files of {@link #tls(Path)} cannot be used
   * @throws IllegalStateException if the application's Protobuf, gRPC or Netty is too old
   */
  public PalisadeClient build() {
    Libraries.requireUsable();
    EngineSettings settings = settings(exactlyOnce ? sessionTtl.toMillis() : 0);
    Identity identity = new Identity(certificate(), authorization);
    Dispatcher dispatcher = new Dispatcher(settings, httpProxy, identity);
    WatchDispatcher watches = new WatchDispatcher(dispatcher.loop(), settings, httpProxy, identity);
    Capacity capacity = new Capacity(maxPendingOperations, maxPendingBytes);
    Calls calls =
        new Calls(
            dispatcher,
            timeout,
            capacity,
            callbackExecutor,
            new CallbackWatch(dispatcher),
            acknowledgements);
    calls.explainTo(stages);
    calls.traceBy(traceParents);
    if (callListener != null) {
      calls.observedBy(callListener);
    }
    JvmPlatform platform = new JvmPlatform("palisade-leases");
    return new PalisadeClient(
        dispatcher,
        watches,
        calls,
        new Ownership(
            calls,
            renewals(identity),
            platform,
            new WatchedDeletions(watches, calls.origins(), platform)),
        platform);
  }

  /** Renewals and releases need no session: they can be sent as often as necessary. */
  private Supplier<EngineThread> renewals(Identity identity) {
    EngineSettings settings = settings(0).frugal();
    String proxy = httpProxy;
    return () -> new Dispatcher(settings, proxy, identity);
  }

  private EngineSettings settings(long sessionMillis) {
    return new EngineSettings(
        endpoints.stream().map(each -> Endpoints.forClient(each, hasTls())).toList(),
        connectTimeout.toMillis(),
        leaderSilence.toMillis(),
        sessionMillis);
  }

  private boolean hasTls() {
    return tls != null || endpoints.stream().anyMatch(Endpoints::isHttps);
  }

  private @Nullable Tls certificate() {
    if (!hasTls()) {
      return null;
    }
    try {
      Tls opened = Tls.openForClient(tls == null ? TlsFiles.NONE : tls.get());
      opened.watch();
      return opened;
    } catch (IOException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }
}
