package dev.palisade.internal.tls;

import dev.palisade.internal.tls.NodeIdentity.Flaw;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.util.AdvancedTlsX509KeyManager;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.logging.Level;
import java.util.logging.Logger;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSession;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * The certificate of this program and the CAs that it trusts, from {@link TlsFiles}.
 *
 * <p>While it watches them, new connections use changed files within seconds; accepted ones drain.
 * Files that do not fit together change nothing and are logged. Thread-safe.
 */
public final class Tls implements AutoCloseable {
  private static final Logger LOG = Logger.getLogger("palisade.tls");

  private static final long LOOK_MILLIS = 1_000;

  /** How long it may take to replace the files of a folder. */
  private static final long REPLACING_MILLIS = 100;

  private final TlsFiles files;
  private final TlsRules rules;
  private final AdvancedTlsX509KeyManager keys = new AdvancedTlsX509KeyManager();
  private final AdvancedTlsX509KeyManager diallingKeys = new AdvancedTlsX509KeyManager();
  private volatile Credentials current;

  /** What the certificate must be good for; null unless this program is a node. */
  private final @Nullable NodeIdentity node;

  /** Why others refuse the certificate in use, apart from its dates and its revocation. */
  private volatile List<Flaw> flaws = List.of();

  private final AcceptedConnections accepted;

  /** The contents in use. Only the watching thread changes it. */
  private volatile TlsFiles.Contents used;

  /** The contents that were last refused, so that they are logged once. As above. */
  private volatile TlsFiles.@Nullable Contents refused;

  /** The contents that were last seen, perhaps in the middle of a change. As above. */
  private volatile TlsFiles.Reading seen;

  /** The failures to read that were logged last. As above. */
  private List<String> unreadable = List.of();

  private ExpiryNotes expiry = new ExpiryNotes();
  private @Nullable Thread watching;
  private volatile boolean isQuiet;

  private Tls(
      TlsFiles files,
      TlsRules rules,
      TlsFiles.Contents contents,
      Credentials credentials,
      @Nullable NodeIdentity node) {
    this.files = files;
    this.rules = rules;
    this.node = node;
    this.used = contents;
    seen = new TlsFiles.Reading(contents, List.of());
    this.current = credentials;
    accepted = new AcceptedConnections(() -> current);
    use(credentials);
    flaws = flawsOf(credentials);
  }

  /**
   * Reads a folder.
   *
   * @throws IOException if a file is missing, or they do not fit together; the message says why
   */
  public static Tls open(Path folder) throws IOException {
    return open(TlsFiles.ofFolder(folder), TlsRules.STRICT, null);
  }

  /**
   * Reads files.
   *
   * @param node if given, changed files are taken only if they serve it as well as those in use
   * @throws IOException if a file is missing, or they do not fit together; the message says why
   */
  public static Tls open(TlsFiles files, TlsRules rules, @Nullable NodeIdentity node)
      throws IOException {
    TlsFiles.Contents contents = files.read();
    while (true) {
      try {
        return new Tls(files, rules, contents, Credentials.of(files, contents, rules), node);
      } catch (IOException e) {
        // Files are replaced one by one, so they may fit together a moment later.
        TlsFiles.Contents later = readAfterAMoment(files);
        if (later.equals(contents)) {
          throw files.folder() == null ? e : new IOException(files + ": " + e.getMessage(), e);
        }
        contents = later;
      }
    }
  }

  /** For a node that only encrypts: nobody can check its certificate, and it checks none. */
  public static Tls selfSigned(X509Certificate certificate, PrivateKey key, TlsRules rules) {
    Credentials own = Credentials.selfSigned(new CertifiedKey(key, List.of(certificate)));
    return new Tls(TlsFiles.NONE, rules, new TlsFiles.Contents(Map.of()), own, null);
  }

  /**
   * As {@link #open}, but the folder may have only the CAs. Such a client shows no certificate for
   * as long as it runs, and needs a token or a password.
   */
  public static Tls openForClient(Path folder) throws IOException {
    return openForClient(TlsFiles.ofClientFolder(folder));
  }

  /** The same with any files. Those by path may be of a cluster that speaks only TLS 1.2. */
  public static Tls openForClient(TlsFiles files) throws IOException {
    return open(files, TlsRules.ofClient(files), null);
  }

  /**
   * Reads the one folder of a node, under the strict rules.
   *
   * @param host the name or address to which the cluster sends clients for this node
   */
  public static Tls openForNode(Path folder, CertificateName name, String host) throws IOException {
    return open(TlsFiles.ofFolder(folder), TlsRules.STRICT, new NodeIdentity(name, host, host));
  }

  private boolean isSelfSigned() {
    return files.own() == null && !isAnonymous();
  }

  private boolean isAnonymous() {
    return current.keys().isEmpty();
  }

  private static TlsFiles.Contents readAfterAMoment(TlsFiles files) throws IOException {
    try {
      TimeUnit.MILLISECONDS.sleep(REPLACING_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return files.read();
  }

  /** Reads the files again whenever they change, until {@link #close}. */
  public synchronized void watch() {
    if (watching == null) {
      Thread thread = new Thread(this::lookUntilInterrupted, "certificates");
      thread.setDaemon(true);
      watching = thread;
      thread.start();
    }
  }

  /** The same, without logging: another instance in this program watches them too. */
  public void watchQuietly() {
    isQuiet = true;
    watch();
  }

  /** For a node's port for peers: accepts the nodes of this cluster. */
  public SslContext acceptingNodes(long clusterId) {
    return switch (rules.peerIdentity()) {
      case URI -> accepting(ClientAuth.REQUIRE, certificate -> requireNode(certificate, clusterId));
      case HOST, CA -> accepting(ClientAuth.REQUIRE, rules.peers()::check);
      case NONE -> accepting(ClientAuth.NONE, certificate -> {});
    };
  }

  /**
   * A CA whose clients can speak for every member on this port for peers; empty if there is none.
   *
   * @param clients of the same node
   */
  public Optional<String> authoritySharedWith(Tls clients) {
    if (rules.peerIdentity() != TlsRules.PeerIdentity.CA
        || !rules.peers().equals(TlsRules.Allowed.ALL)
        || clients.files.authorities() == null) {
      return Optional.empty();
    }
    return current.authorities().sharedWith(clients.current.authorities());
  }

  /** Whether the certificate of a peer has its id. */
  public boolean namesPeersByUri() {
    return rules.peerIdentity() == TlsRules.PeerIdentity.URI;
  }

  /** Whether the peer that has opened this session may be the member at this host. */
  public boolean speaksFor(SSLSession session, String host) {
    X509Certificate[] chain = Handshakes.chainOf(session);
    return chain.length == 0
        ? rules.peerIdentity() == TlsRules.PeerIdentity.NONE
        : rules.speaksFor(chain[0], host, current);
  }

  /** For a connection to a peer, whatever its id: its certificate must have the dialled host. */
  public SslContext toPeers() {
    return connecting(
        () -> current,
        Trust.ServerNames.HOST,
        namesPeersByUri() && member().isPresent()
            ? certificate -> requireNode(certificate, 0)
            : rules.peers()::check);
  }

  /** The URI of this program's certificate, if that names a member. */
  public Optional<CertificateName> member() {
    try {
      return isAnonymous()
          ? Optional.empty()
          : CertificateName.of(current.own().certificate()).filter(CertificateName::isOfMember);
    } catch (CertificateException ambiguous) {
      return Optional.empty();
    }
  }

  /** To a node whose certificate has no name, the URI of a named node means nothing. */
  private boolean counts(CertificateName name) {
    return !name.isOfMember() || member().isPresent();
  }

  /** Named members draw their cluster's id, so their certificates keep the number of their CA. */
  private long certified(long clusterId) {
    return member().map(CertificateName::clusterId).orElse(clusterId);
  }

  /** For a connection to a node of this cluster: accepts no other node in its place. */
  public SslContext toNode(long clusterId, int node) {
    return toNode(clusterId, () -> new ExpectedPeer(node, null, ""));
  }

  /** The same for a node that may have a name; each handshake asks for it. */
  public SslContext toNode(long clusterId, Supplier<ExpectedPeer> peer) {
    if (!namesPeersByUri()) {
      return toPeers();
    }

    return connecting(
        () -> current,
        Trust.ServerNames.RULE,
        certificate -> {
          CertificateName found = requireNode(certificate, clusterId);
          ExpectedPeer node = peer.get();
          if (!node.holds(certificate)) {
            Object expected =
                found.isOfMember() ? node : CertificateName.ofNode(clusterId, node.id());
            throw new CertificateException("expected " + expected + ", but it is " + found);
          }
        });
  }

  /**
   * For a node's port for clients: accepts every certificate of the authorities, unless it names
   * another cluster or a monitor.
   */
  public SslContext acceptingClients(long clusterId) {
    return accepting(ClientAuth.REQUIRE, ofCluster(clusterId));
  }

  /** As {@link #acceptingClients}, and also those that show no certificate. */
  public SslContext acceptingAnonymousClients(long clusterId) {
    return accepting(ClientAuth.OPTIONAL, ofCluster(clusterId));
  }

  /**
   * For a node's pages over HTTPS: a visitor need not show a certificate, but one that is shown
   * must be a monitor's, or one that the port for clients accepts. So on such a port, a certificate
   * must open no page that shows keys.
   */
  public SslContext acceptingVisitors(long clusterId) {
    Trust trust = Trust.ofVisitors(() -> current, ofCluster(clusterId));
    return rules.protocols().context(server(ClientAuth.OPTIONAL, trust));
  }

  /** Whether a visitor has shown the certificate of a monitor. */
  public boolean isMonitor(SSLSession session) {
    try {
      return current.isOfMonitor(Handshakes.chainOf(session));
    } catch (CertificateException malformed) {
      return false;
    }
  }

  /** For reading a node's pages: accepts a server whose certificate has the dialled host name. */
  public SSLContext toPages() {
    Trust trust = ofServers(() -> current, Trust.ServerNames.HOST, certificate -> {});
    try {
      SSLContext context = SSLContext.getInstance("TLSv1.3");
      KeyManager[] own = isAnonymous() ? new KeyManager[0] : new KeyManager[] {diallingKeys};
      context.init(own, new TrustManager[] {trust}, null);
      return context;
    } catch (GeneralSecurityException e) {
      throw Protocols.cannotSpeak(e);
    }
  }

  /** For a client's connections: accepts a server whose certificate has the dialled host name. */
  public SslContext toServers() {
    // The CAs of a node's clients need not be those of the nodes.
    boolean trustsItself = node != null && files.folder() == null;
    return connecting(
        () -> trustsItself ? current.alsoTrustingItself() : current,
        Trust.ServerNames.HOST,
        certificate -> {});
  }

  /**
   * The last moment at which this program's certificate and those of the CAs above it are all
   * valid; it must have one.
   */
  public Instant expiresAt() {
    return current.firstToExpire().getNotAfter().toInstant();
  }

  /** The subject of this program's certificate; empty if it has none. */
  public Optional<String> subject() {
    return isAnonymous() ? Optional.empty() : Optional.of(current.dialling().toString());
  }

  /** Why others refuse this program's certificate at this time; empty if they do not. */
  public Optional<String> problem(Instant now) {
    return flaws.stream().map(Flaw::text).findFirst().or(() -> lapseOf(current, now));
  }

  /**
   * As {@link #problem}, but only if it keeps this node from serving. Clients may reach a node
   * under another name than its host, and a node without peers need not prove anything to them.
   */
  public Optional<String> blockingProblem(Instant now, boolean hasPeers) {
    if (!hasPeers && node != null && node.clientHost() == null) {
      return Optional.empty();
    }
    return flaws.stream()
        .filter(flaw -> flaw.preventsServing(hasPeers))
        .map(Flaw::text)
        .findFirst()
        .or(() -> lapseOf(current, now));
  }

  /**
   * Whether the files have changed, so that the next handshakes may end differently. Reads them.
   */
  public boolean hasUntriedFiles() {
    TlsFiles.Contents contents = files.readAgain(seen.contents()).contents();
    return !contents.equals(used) && !contents.equals(refused);
  }

  private List<Flaw> flawsOf(Credentials credentials) {
    return node == null ? List.of() : node.flawsOf(credentials, rules);
  }

  private static Optional<String> lapseOf(Credentials credentials, Instant now) {
    if (credentials.keys().isEmpty()) {
      return Optional.empty();
    }
    X509Certificate first = credentials.firstToExpire();
    if (now.isAfter(first.getNotAfter().toInstant())) {
      return Optional.of(
          "the certificate of %s expired at %s"
              .formatted(first.getSubjectX500Principal(), first.getNotAfter().toInstant()));
    }
    try {
      credentials.requireNotRevoked(credentials.chains().toArray(X509Certificate[]::new));
      return Optional.empty();
    } catch (CertificateException revoked) {
      return Optional.of(String.valueOf(revoked.getMessage()));
    }
  }

  AcceptedConnections accepted() {
    return accepted;
  }

  private Trust.Rule ofCluster(long clusterId) {
    return certificate -> {
      rules.clients().check(certificate);
      Optional<CertificateName> name =
          rules.acceptsAsEtcd()
              ? CertificateName.ifClaimed(certificate)
              : CertificateName.of(certificate);
      if (name.filter(this::counts).isPresent() && name.get().clusterId() != certified(clusterId)) {
        throw new CertificateException(
            name.get() + " belongs to another cluster than this one, " + certified(clusterId));
      }
    };
  }

  private CertificateName requireNode(X509Certificate certificate, long clusterId)
      throws CertificateException {
    rules.peers().check(certificate);
    CertificateName name =
        CertificateName.of(certificate)
            .filter(this::counts)
            .orElseThrow(
                () ->
                    new CertificateException("it has no name spiffe://CLUSTER/node/ID of a node"));
    if (name.kind() != CertificateName.Kind.NODE || name.clusterId() != certified(clusterId)) {
      throw new CertificateException(name + " is not a node of cluster " + certified(clusterId));
    }
    return name;
  }

  private SslContext accepting(ClientAuth certificate, Trust.Rule rule) {
    Trust trust = new Trust(() -> current, Trust.ServerNames.RULE, rule);
    return rules
        .protocols()
        .context(GrpcSslContexts.configure(server(certificate, trust), SslProvider.JDK));
  }

  /** Anybody can get a certificate from the system's CAs, so they never vouch for a caller. */
  private SslContextBuilder server(ClientAuth certificate, Trust trust) {
    if (files.authorities() == null && certificate == ClientAuth.REQUIRE) {
      throw new IllegalStateException("certificates are required, but no CA is given");
    }
    return SslContextBuilder.forServer(keys)
        .sslProvider(SslProvider.JDK)
        .clientAuth(files.authorities() == null ? ClientAuth.NONE : certificate)
        .trustManager(trust);
  }

  private SslContext connecting(
      Supplier<Credentials> trusted, Trust.ServerNames names, Trust.Rule rule) {
    SslContextBuilder client =
        SslContextBuilder.forClient().trustManager(ofServers(trusted, names, rule));
    return rules
        .protocols()
        .context(
            GrpcSslContexts.configure(
                isAnonymous() ? client : client.keyManager(diallingKeys), SslProvider.JDK));
  }

  private Trust ofServers(Supplier<Credentials> trusted, Trust.ServerNames names, Trust.Rule rule) {
    return new Trust(trusted, isSelfSigned() ? Trust.ServerNames.UNCHECKED : names, rule);
  }

  private void use(Credentials credentials) {
    current = credentials; // Before the key: others may already have a new authority's certificate.
    if (!isAnonymous()) {
      keys.updateIdentityCredentials(credentials.own().shown(), credentials.own().key());
      diallingKeys.updateIdentityCredentials(
          credentials.dialling().shown(), credentials.dialling().key());
    }
  }

  private void lookUntilInterrupted() {
    try {
      while (true) {
        look(Instant.now());
        TimeUnit.MILLISECONDS.sleep(LOOK_MILLIS);
      }
    } catch (InterruptedException closed) {
      Thread.currentThread().interrupt();
    }
  }

  /** Uses changed files once they have stayed the same between two looks. */
  void look(Instant now) {
    if (!isAnonymous() && expiry.isDue(current.firstToExpire(), now)) {
      warnOfExpiry(now);
    }
    TlsFiles.Reading before = seen;
    seen = files.readAgain(before.contents());
    if (!seen.equals(before)) {
      return; // They may be replaced one by one.
    }
    for (String failure : seen.failures()) {
      if (!unreadable.contains(failure)) {
        tell(Level.WARNING, "continuing with what a file for TLS held before: {0}", failure);
      }
    }
    unreadable = seen.failures();
    if (!seen.contents().equals(used)) {
      change(seen.contents(), now);
    }
  }

  private void change(TlsFiles.Contents contents, Instant now) {
    try {
      Credentials changed = Credentials.of(files, contents, rules);
      List<Flaw> changedFlaws = flawsOf(changed);
      requireNoWorse(changed, changedFlaws, now);
      use(changed);
      flaws = changedFlaws;
      used = contents;
      refused = null;
      accepted.drain();
      expiry = new ExpiryNotes();
      tell(Level.INFO, "using the changed certificates in {0}", files);
    } catch (IOException e) {
      // The next look tries them again: a certificate may only become valid in a moment.
      if (contents.equals(refused)) {
        return;
      }
      refused = contents;
      takeRevocations(contents);
      tell(
          Level.WARNING,
          "continuing with the earlier certificates; those in {0} are unusable: {1}",
          files,
          String.valueOf(e.getMessage()));
    }
  }

  /** A flaw that the files in use have too must not keep a node from renewing its certificate. */
  private void requireNoWorse(Credentials changed, List<Flaw> changedFlaws, Instant now)
      throws IOException {
    if (node == null) {
      return;
    }
    Optional<String> worse =
        changedFlaws.stream()
            .filter(flaw -> !flaws.contains(flaw))
            .map(Flaw::text)
            .findFirst()
            .or(() -> lapseOf(current, now).isPresent() ? Optional.empty() : lapseOf(changed, now));
    if (worse.isPresent()) {
      throw new IOException(worse.get());
    }
  }

  /** A revocation counts even if the files that came with it are unusable. */
  private void takeRevocations(TlsFiles.Contents contents) {
    try {
      Credentials stricter = current.alsoRefusing(files, contents);
      if (!stricter.revoked().equals(current.revoked())) {
        current = stricter;
        accepted.drain();
      }
    } catch (IOException unusable) {
      // The caller logs that the files are unusable.
    }
  }

  private void warnOfExpiry(Instant now) {
    String name = current.firstToExpire().getSubjectX500Principal().getName();
    long hours = Duration.between(now, expiresAt()).toHours();
    if (now.isBefore(expiresAt())) {
      tell(
          Level.WARNING,
          "the certificate of {0} expires in {1} hours, at {2}",
          name,
          hours,
          expiresAt());
    } else {
      tell(Level.WARNING, "the certificate of {0} expired at {1}", name, expiresAt());
    }
  }

  private void tell(Level level, String message, Object... parts) {
    if (!isQuiet) {
      LOG.log(level, message, parts);
    }
  }

  @Override
  public synchronized void close() {
    Thread thread = watching;
    if (thread != null) {
      thread.interrupt();
    }
  }
}
