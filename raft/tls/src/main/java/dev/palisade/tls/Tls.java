package dev.palisade.tls;

import dev.palisade.tls.NodeIdentity.Flaw;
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
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.logging.Level;
import java.util.logging.Logger;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * The certificate of this program and the CAs that it trusts, from a {@link TlsFolder}.
 *
 * <p>While it watches the folder, new connections use changed files within seconds; accepted ones
 * drain. Files that do not fit together change nothing and are logged. Thread-safe.
 */
public final class Tls implements AutoCloseable {
  private static final Logger LOG = Logger.getLogger("palisade.tls");

  /** AES has instructions of its own on every server's processor; the shorter key is faster. */
  private static final List<String> CIPHERS =
      List.of("TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256");

  private static final long LOOK_MILLIS = 1_000;

  /** How long it may take to replace the files of a folder. */
  private static final long REPLACING_MILLIS = 100;

  /**
   * A resumed session skips the check of the certificate, so nobody may resume one. A ticket of TLS
   * 1.3 is valid for seven days at most (RFC 8446, 4.6.1), and a JDK that should make sessions last
   * longer sends none. A shorter time does not help: the JDK leaves it to the client to obey it.
   */
  private static final int NO_TICKETS_SECONDS = 8 * 24 * 3_600;

  private final Path folder;
  private final AdvancedTlsX509KeyManager keys = new AdvancedTlsX509KeyManager();
  private volatile Credentials current;

  /** What the certificate must be good for; null unless this program is a node. */
  private final @Nullable NodeIdentity node;

  /** Why others refuse the certificate in use, apart from its dates and its revocation. */
  private volatile List<Flaw> flaws = List.of();

  private final AcceptedConnections accepted;

  /** The contents in use. Only the watching thread changes it. */
  private volatile TlsFolder.Contents used;

  /** The contents that were last refused, so that they are logged once. As above. */
  private volatile TlsFolder.@Nullable Contents refused;

  /** The contents that were last seen, perhaps in the middle of a change. As above. */
  private TlsFolder.@Nullable Contents seen;

  private ExpiryNotes expiry = new ExpiryNotes();
  private @Nullable Thread watching;
  private volatile boolean isQuiet;

  private Tls(
      Path folder,
      TlsFolder.Contents contents,
      Credentials credentials,
      @Nullable NodeIdentity node) {
    this.folder = folder;
    this.node = node;
    this.used = contents;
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
    return openAs(folder, null);
  }

  /**
   * As {@link #open}, for a node: it takes changed files only if they serve it as well as those in
   * use.
   *
   * @param host the name or address to which the cluster sends clients for this node
   */
  public static Tls openForNode(Path folder, CertificateName name, String host) throws IOException {
    return openAs(folder, new NodeIdentity(name, host));
  }

  private static Tls openAs(Path folder, @Nullable NodeIdentity node) throws IOException {
    TlsFolder.Contents contents = TlsFolder.read(folder);
    while (true) {
      try {
        return new Tls(folder, contents, Credentials.of(contents), node);
      } catch (IOException e) {
        // Files are replaced one by one, so they may fit together a moment later.
        TlsFolder.Contents later = readAfterAMoment(folder);
        if (later.equals(contents)) {
          throw new IOException(folder + ": " + e.getMessage(), e);
        }
        contents = later;
      }
    }
  }

  /**
   * As {@link #open}, but the folder may have only the CAs. Such a client shows no certificate for
   * as long as it runs, and needs a token or a password.
   */
  public static Tls openForClient(Path folder) throws IOException {
    if (!TlsFolder.isAnonymous(folder)) {
      return open(folder);
    }
    TlsFolder.Contents contents = TlsFolder.readAuthorities(folder);
    try {
      return new Tls(folder, contents, Credentials.anonymous(contents), null);
    } catch (IOException e) {
      throw new IOException(folder + ": " + e.getMessage(), e);
    }
  }

  private boolean isAnonymous() {
    return current.key() == null;
  }

  private static TlsFolder.Contents readAfterAMoment(Path folder) throws IOException {
    try {
      TimeUnit.MILLISECONDS.sleep(REPLACING_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return TlsFolder.read(folder);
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

  /** The same, without logging: another instance in this program watches the folder too. */
  public void watchQuietly() {
    isQuiet = true;
    watch();
  }

  /** For a node's port for peers: accepts the nodes of this cluster. */
  public SslContext acceptingNodes(long clusterId) {
    return accepting(ClientAuth.REQUIRE, certificate -> requireNode(certificate, clusterId));
  }

  /** For a connection to a node of this cluster: accepts no other node in its place. */
  public SslContext toNode(long clusterId, int node) {
    CertificateName expected = CertificateName.ofNode(clusterId, node);
    return connecting(
        Trust.ServerNames.RULE,
        certificate -> {
          CertificateName found = requireNode(certificate, clusterId);
          if (!found.equals(expected)) {
            throw new CertificateException("expected " + expected + ", but it is " + found);
          }
        });
  }

  /**
   * For a node's port for clients: accepts every certificate of the authorities, unless it names
   * another cluster.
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
   * must be one that the port for clients accepts.
   */
  public SslContext acceptingVisitors(long clusterId) {
    return build(
        SslContextBuilder.forServer(keys)
            .sslProvider(SslProvider.JDK)
            .clientAuth(ClientAuth.OPTIONAL),
        new Trust(() -> current, Trust.ServerNames.RULE, ofCluster(clusterId)));
  }

  /** For reading a node's pages: accepts a server whose certificate has the dialled host name. */
  public SSLContext toPages() {
    Trust trust = new Trust(() -> current, Trust.ServerNames.HOST, certificate -> {});
    try {
      SSLContext context = SSLContext.getInstance("TLSv1.3");
      KeyManager[] own = isAnonymous() ? new KeyManager[0] : new KeyManager[] {keys};
      context.init(own, new TrustManager[] {trust}, null);
      return context;
    } catch (GeneralSecurityException e) {
      throw cannotSpeak(e);
    }
  }

  /** For a client's connections: accepts a server whose certificate has the dialled host name. */
  public SslContext toServers() {
    return connecting(Trust.ServerNames.HOST, certificate -> {});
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
    return isAnonymous()
        ? Optional.empty()
        : Optional.of(current.own().getSubjectX500Principal().getName());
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
    return flaws.stream()
        .filter(flaw -> flaw.preventsServing(hasPeers))
        .map(Flaw::text)
        .findFirst()
        .or(() -> lapseOf(current, now));
  }

  /** Whether the folder has changed, so that the next handshakes may end differently. Reads it. */
  public boolean hasUntriedFiles() {
    try {
      TlsFolder.Contents contents = read();
      return !contents.equals(used) && !contents.equals(refused);
    } catch (IOException missing) {
      return false;
    }
  }

  private TlsFolder.Contents read() throws IOException {
    return isAnonymous() ? TlsFolder.readAuthorities(folder) : TlsFolder.read(folder);
  }

  private List<Flaw> flawsOf(Credentials credentials) {
    return node == null ? List.of() : node.flawsOf(credentials);
  }

  private static Optional<String> lapseOf(Credentials credentials, Instant now) {
    if (credentials.chain().isEmpty()) {
      return Optional.empty();
    }
    X509Certificate first = credentials.firstToExpire();
    if (now.isAfter(first.getNotAfter().toInstant())) {
      return Optional.of(
          "the certificate of %s expired at %s"
              .formatted(first.getSubjectX500Principal(), first.getNotAfter().toInstant()));
    }
    try {
      credentials.requireNotRevoked(credentials.chain().toArray(X509Certificate[]::new));
      return Optional.empty();
    } catch (CertificateException revoked) {
      return Optional.of(String.valueOf(revoked.getMessage()));
    }
  }

  AcceptedConnections accepted() {
    return accepted;
  }

  private static Trust.Rule ofCluster(long clusterId) {
    return certificate -> {
      Optional<CertificateName> name = CertificateName.of(certificate);
      if (name.isPresent() && name.get().clusterId() != clusterId) {
        throw new CertificateException(
            name.get() + " belongs to another cluster than this one, " + clusterId);
      }
    };
  }

  private static CertificateName requireNode(X509Certificate certificate, long clusterId)
      throws CertificateException {
    CertificateName name =
        CertificateName.of(certificate)
            .orElseThrow(
                () ->
                    new CertificateException("it has no name spiffe://CLUSTER/node/ID of a node"));
    if (name.kind() != CertificateName.Kind.NODE || name.clusterId() != clusterId) {
      throw new CertificateException(name + " is not a node of cluster " + clusterId);
    }
    return name;
  }

  private SslContext accepting(ClientAuth certificate, Trust.Rule rule) {
    return build(
        GrpcSslContexts.configure(
            SslContextBuilder.forServer(keys).clientAuth(certificate), SslProvider.JDK),
        new Trust(() -> current, Trust.ServerNames.RULE, rule));
  }

  private SslContext connecting(Trust.ServerNames names, Trust.Rule rule) {
    SslContextBuilder client = SslContextBuilder.forClient();
    return build(
        GrpcSslContexts.configure(
            isAnonymous() ? client : client.keyManager(keys), SslProvider.JDK),
        new Trust(() -> current, names, rule));
  }

  private static SslContext build(SslContextBuilder builder, Trust trust) {
    try {
      return builder
          .protocols("TLSv1.3")
          .ciphers(CIPHERS)
          .trustManager(trust)
          .sessionTimeout(NO_TICKETS_SECONDS)
          .build();
    } catch (SSLException e) {
      throw cannotSpeak(e);
    }
  }

  private static IllegalStateException cannotSpeak(Exception cause) {
    return new IllegalStateException("this JDK cannot speak TLS 1.3: " + cause.getMessage(), cause);
  }

  private void use(Credentials credentials) {
    current = credentials; // Before the key: others may already have a new authority's certificate.
    PrivateKey key = credentials.key();
    if (key != null) {
      keys.updateIdentityCredentials(credentials.chain().toArray(X509Certificate[]::new), key);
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
    TlsFolder.Contents contents;
    try {
      contents = read();
    } catch (IOException changing) {
      seen = null; // They may be replaced one by one. If they stay away, the old ones still work.
      return;
    }
    boolean isSettled = contents.equals(seen);
    seen = contents;
    if (!isSettled || contents.equals(used)) {
      return;
    }
    try {
      Credentials changed =
          isAnonymous() ? Credentials.anonymous(contents) : Credentials.of(contents);
      List<Flaw> changedFlaws = flawsOf(changed);
      requireNoWorse(changed, changedFlaws, now);
      use(changed);
      flaws = changedFlaws;
      used = contents;
      refused = null;
      accepted.drain();
      expiry = new ExpiryNotes();
      tell(Level.INFO, "using the changed certificates in {0}", folder);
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
          folder,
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
  private void takeRevocations(TlsFolder.Contents contents) {
    try {
      Credentials stricter = current.alsoRefusing(contents.revoked());
      if (!stricter.revoked().equals(current.revoked())) {
        current = stricter;
        accepted.drain();
      }
    } catch (IOException unusable) {
      // The caller logs that the folder is unusable.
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
