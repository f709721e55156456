package dev.palisade.internal.tls.issue;

import dev.palisade.internal.tls.CertificateName;
import dev.palisade.internal.tls.TlsFolder;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/**
 * A folder with an authority and everything that it has issued. Each holder has a folder that it
 * can use as it is, here or on another machine:
 *
 * <pre>
 * ca/ca.crt        the authority's certificate; while it is replaced, the new one and the old one
 * ca/ca.key        its key: anyone who has it can issue certificates, so keep it offline
 * ca/old-*.key     the key of an authority that is being replaced, to sign its revocations
 * ca/ca.crl        what was revoked: one list for each authority
 * ca/issued        the serial numbers that each holder got
 * node-1/          tls.crt, tls.key, ca.crt of node 1
 * client-admin/    the same for the client "admin"
 * monitor-grafana/ the same for the monitor "grafana"
 * </pre>
 *
 * <p>Changes take turns, also between processes.
 */
public final class CertificateFolder {
  private static final String AUTHORITY = "ca";
  private static final String AUTHORITY_KEY = "ca.key";
  private static final Duration AUTHORITY_LIFE = Duration.ofDays(3_650);

  private final Path folder;
  private final Duration life;

  /**
   * @param life how long new certificates are valid
   */
  public CertificateFolder(Path folder, Duration life) {
    this.folder = folder;
    this.life = life;
  }

  /** Whether it has an authority. */
  public boolean exists() {
    return Files.exists(authority(AUTHORITY_KEY));
  }

  /**
   * Creates the authority of a cluster.
   *
   * @throws IOException if there is one, or the folder cannot be written
   */
  public void create(long clusterId) throws IOException {
    if (exists()) {
      throw new IOException("there is already a CA in " + folder.resolve(AUTHORITY));
    }
    write(newAuthority(clusterId), List.of());
  }

  /** The cluster that the authority is for. */
  public long clusterId() throws IOException {
    String name = authorities().get(0).getSubjectX500Principal().getName();
    String digits = name.replaceAll("^CN=Palisade cluster ([0-9]+) CA .*$", "$1");
    if (!digits.matches("[1-9][0-9]{0,18}")) {
      throw new IOException(
          "the CA in " + folder.resolve(AUTHORITY) + " was not made by 'palisade certs init'");
    }
    return Long.parseLong(digits);
  }

  /**
   * Issues a certificate for a node, and replaces an earlier one.
   *
   * @param hosts the names and addresses under which clients reach it
   * @return the folder for {@code --tls}
   */
  public Path issueNode(int node, List<String> hosts) throws IOException {
    Path holder = nodeFolder(node);
    return alone(
        () -> issue(holder, new Subject(CertificateName.ofNode(clusterId(), node), hosts)));
  }

  /** The same for the member with this name, whatever its id. */
  public Path issueMember(String name, List<String> hosts) throws IOException {
    Subject subject = new Subject(CertificateName.ofMember(clusterId(), name), hosts);
    return alone(() -> issue(folder.resolve("node-" + name), subject));
  }

  /** The same for a client. */
  public Path issueClient(String name) throws IOException {
    Path holder = clientFolder(name);
    return alone(
        () -> issue(holder, new Subject(CertificateName.ofClient(clusterId(), name), List.of())));
  }

  /** The same for a monitor, which may read only metrics and health checks. */
  public Path issueMonitor(String name) throws IOException {
    Subject subject = new Subject(CertificateName.ofMonitor(clusterId(), name), List.of());
    return alone(() -> issue(folder.resolve("monitor-" + name), subject));
  }

  /** Where the identity of a node is, or would be. */
  public Path nodeFolder(int node) {
    return folder.resolve("node-" + node);
  }

  /** Where the identity of a client is, or would be. */
  public Path clientFolder(String name) {
    return folder.resolve("client-" + name);
  }

  /** Whether this folder of a holder has a certificate. */
  public boolean has(Path holder) {
    return Files.exists(holder.resolve(TlsFolder.CERTIFICATE));
  }

  /** Replaces every certificate that is not revoked, and its key; returns their folders. */
  public List<Path> renewAll() throws IOException {
    return alone(this::renew);
  }

  private List<Path> renew() throws IOException {
    List<Path> holders = unrevokedHolders();
    List<Subject> subjects = new ArrayList<>();
    for (Path holder : holders) { // All first: one that is damaged must not stop it halfway.
      try {
        subjects.add(Subject.of(read(holder.resolve(TlsFolder.CERTIFICATE)).get(0)));
      } catch (GeneralSecurityException e) {
        throw new IOException(holder + ": " + e.getMessage(), e);
      }
    }
    publish(revocations(), authorities());
    for (int i = 0; i < holders.size(); i++) {
      issue(holders.get(i), subjects.get(i));
    }
    return holders;
  }

  /**
   * Begins to replace the authority: nodes and clients trust both the new one and the old one.
   * {@link #renewAll} then makes certificates of the new one.
   */
  public List<Path> addAuthority() throws IOException {
    return alone(
        () -> {
          Revocations revocations = revocations();
          PrivateFile.write(
              oldKey(authorities().get(0)),
              Files.readString(authority(AUTHORITY_KEY), StandardCharsets.ISO_8859_1));
          write(newAuthority(clusterId()), authorities());
          publish(revocations, authorities());
          return distributeAuthorities();
        });
  }

  /** Ends the replacement: nodes and clients trust only the new authority. */
  public List<Path> dropOldAuthorities() throws IOException {
    return alone(this::dropOld);
  }

  private List<Path> dropOld() throws IOException {
    List<X509Certificate> all = authorities();
    X509Certificate newest = all.get(0);
    for (Path holder : unrevokedHolders()) {
      if (!read(holder.resolve(TlsFolder.CERTIFICATE))
          .get(0)
          .getIssuerX500Principal()
          .equals(newest.getSubjectX500Principal())) {
        throw new IOException(
            holder + " has a certificate of the old CA; run 'palisade certs rotate' first");
      }
    }
    publish(revocations(), List.of(newest));
    PrivateFile.write(authority(TlsFolder.AUTHORITIES), pem(List.of(newest)));
    for (X509Certificate each : all) {
      Files.deleteIfExists(oldKey(each));
    }
    return distributeAuthorities();
  }

  /**
   * Revokes every certificate that a holder has got so far, and deletes its folder.
   *
   * @param holder name of its folder, such as {@code node-4}
   * @return the folders of the others, whose lists of revoked certificates changed
   */
  public List<Path> revoke(String holder) throws IOException {
    return alone(() -> revoke(folder.resolve(holder)));
  }

  private List<Path> revoke(Path revoked) throws IOException {
    CertificateName name = holderOf(revoked);
    Revocations revocations = revocations();
    revocations.add(name, issued().of(name), Instant.now());
    publish(revocations, authorities());
    distributeAuthorities(); // While the certificate is there, this call can be repeated.
    for (String file :
        List.of(TlsFolder.KEY, TlsFolder.CERTIFICATE, TlsFolder.AUTHORITIES, TlsFolder.REVOKED)) {
      Files.deleteIfExists(revoked.resolve(file));
    }
    try {
      Files.deleteIfExists(revoked);
    } catch (DirectoryNotEmptyException othersFiles) {
      // Other files stay. A folder without a certificate does not count as a holder.
    }
    return holders();
  }

  /** The holder that a folder belongs to, also after the folder was deleted. */
  private CertificateName holderOf(Path holder) throws IOException {
    List<Path> holders = holders();
    if (holders.contains(holder)) {
      return recordCertificateIn(holder);
    }
    for (CertificateName.Kind kind : CertificateName.Kind.values()) {
      String prefix = kind.word() + "-";
      String given = String.valueOf(holder.getFileName());
      if (given.startsWith(prefix) && holder.equals(folder.resolve(given))) {
        CertificateName name =
            new CertificateName(clusterId(), kind, given.substring(prefix.length()));
        if (!issued().of(name).isEmpty()) {
          return name;
        }
      }
    }
    throw new IOException(
        "there is no certificate %s in %s; there are %s. If its folder was deleted, issue it again and revoke that"
            .formatted(
                holder.getFileName(), folder, holders.stream().map(Path::getFileName).toList()));
  }

  /** Version 0.1.0 kept no record. Returns the holder. */
  private CertificateName recordCertificateIn(Path holder) throws IOException {
    X509Certificate certificate = read(holder.resolve(TlsFolder.CERTIFICATE)).get(0);
    try {
      CertificateName name = Subject.of(certificate).name();
      issued().add(name, certificate.getSerialNumber());
      return name;
    } catch (GeneralSecurityException e) {
      throw new IOException(holder + ": " + e.getMessage(), e);
    }
  }

  /** Has each of these authorities sign what was revoked, if anything was. */
  private void publish(Revocations revocations, List<X509Certificate> authorities)
      throws IOException {
    if (revocations.isEmpty()) {
      return;
    }
    try {
      StringBuilder lists = new StringBuilder(revocations.signedBy(newest(), Instant.now()));
      for (X509Certificate old : authorities.subList(1, authorities.size())) {
        lists.append(
            Files.exists(oldKey(old))
                ? revocations.signedBy(withKey(old, oldKey(old)), Instant.now())
                : revocations.signedEarlierBy(old));
      }
      PrivateFile.write(authority(TlsFolder.REVOKED), lists.toString());
    } catch (GeneralSecurityException e) {
      throw new IOException("cannot write the list of revoked certificates: " + e.getMessage(), e);
    }
  }

  private Path issue(Path holder, Subject subject) throws IOException {
    if (has(holder)) {
      try {
        recordCertificateIn(holder);
      } catch (IOException damaged) {
        // Issuing repairs the folder, and a revocation reaches that certificate by its name.
      }
    }
    try {
      CertificateAuthority.Issued issued =
          newest()
              .issue(
                  subject,
                  CertificateAuthority.Validity.from(Instant.now(), life),
                  revocations().leastSerialOf(subject.name()));
      issued().add(subject.name(), issued.certificate().getSerialNumber());
      PrivateFile.write(
          holder.resolve(TlsFolder.KEY), PrivateFile.pem("PRIVATE KEY", issued.key().getEncoded()));
      PrivateFile.write(holder.resolve(TlsFolder.CERTIFICATE), pem(List.of(issued.certificate())));
      distributeAuthorities(holder);
      return holder;
    } catch (GeneralSecurityException e) {
      throw new IOException("cannot issue a certificate: " + e.getMessage(), e);
    }
  }

  private interface Change<T> {
    T make() throws IOException;
  }

  /** Two changes at once would each write a list without the other's revocation. */
  private <T> T alone(Change<T> change) throws IOException {
    requireAuthority();
    synchronized (CertificateFolder.class) { // The lock of a file belongs to the whole process.
      try (FileChannel lock = PrivateFile.open(authority("lock"))) {
        lock.lock();
        return change.make();
      }
    }
  }

  private Revocations revocations() throws IOException {
    return Revocations.read(authority(TlsFolder.REVOKED));
  }

  private IssuedSerials issued() {
    return new IssuedSerials(authority("issued"));
  }

  private Path oldKey(X509Certificate authority) {
    return authority("old-" + authority.getSerialNumber().toString(16) + ".key");
  }

  /** The folder of a revoked holder may come back, for example from a backup. */
  private List<Path> unrevokedHolders() throws IOException {
    Revocations revocations = revocations();
    List<Path> valid = new ArrayList<>();
    for (Path holder : holders()) {
      try {
        if (!revocations.include(read(holder.resolve(TlsFolder.CERTIFICATE)).get(0))) {
          valid.add(holder);
        }
      } catch (GeneralSecurityException e) {
        throw new IOException(holder + ": " + e.getMessage(), e);
      }
    }
    return valid;
  }

  private List<Path> distributeAuthorities() throws IOException {
    List<Path> holders = holders();
    for (Path holder : holders) {
      distributeAuthorities(holder);
    }
    return holders;
  }

  private void distributeAuthorities(Path holder) throws IOException {
    PrivateFile.write(
        holder.resolve(TlsFolder.AUTHORITIES),
        Files.readString(authority(TlsFolder.AUTHORITIES), StandardCharsets.ISO_8859_1));
    if (Files.exists(authority(TlsFolder.REVOKED))) {
      PrivateFile.write(
          holder.resolve(TlsFolder.REVOKED),
          Files.readString(authority(TlsFolder.REVOKED), StandardCharsets.ISO_8859_1));
    } else {
      Files.deleteIfExists(holder.resolve(TlsFolder.REVOKED));
    }
  }

  /** The folders with a certificate, by name. */
  private List<Path> holders() throws IOException {
    try (Stream<Path> inside = Files.list(folder)) {
      return inside.filter(this::has).sorted().toList();
    }
  }

  private static CertificateAuthority newAuthority(long clusterId) throws IOException {
    try {
      return CertificateAuthority.create(
          clusterId, CertificateAuthority.Validity.from(Instant.now(), AUTHORITY_LIFE));
    } catch (GeneralSecurityException e) {
      throw new IOException("cannot create a CA: " + e.getMessage(), e);
    }
  }

  /** The key last: without it there is no authority yet. */
  private void write(CertificateAuthority newest, List<X509Certificate> older) throws IOException {
    List<X509Certificate> all = new ArrayList<>(List.of(newest.certificate()));
    all.addAll(older);
    PrivateFile.write(authority(TlsFolder.AUTHORITIES), pem(all));
    PrivateFile.write(
        authority(AUTHORITY_KEY), PrivateFile.pem("PRIVATE KEY", newest.key().getEncoded()));
  }

  private CertificateAuthority newest() throws IOException {
    return withKey(authorities().get(0), authority(AUTHORITY_KEY));
  }

  private static CertificateAuthority withKey(X509Certificate certificate, Path keyFile)
      throws IOException {
    String pem = Files.readString(keyFile, StandardCharsets.ISO_8859_1);
    try {
      byte[] encoded = Base64.getMimeDecoder().decode(pem.replaceAll("-----[A-Z ]+-----", ""));
      PrivateKey key =
          KeyFactory.getInstance(certificate.getPublicKey().getAlgorithm())
              .generatePrivate(new PKCS8EncodedKeySpec(encoded));
      return new CertificateAuthority(certificate, key);
    } catch (GeneralSecurityException | IllegalArgumentException e) {
      throw new IOException(keyFile + " holds no valid key"); // Shows none of it.
    }
  }

  private List<X509Certificate> authorities() throws IOException {
    requireAuthority();
    return read(authority(TlsFolder.AUTHORITIES));
  }

  private void requireAuthority() throws IOException {
    if (!exists()) {
      throw new IOException(
          "there is no CA in %s; create one with 'palisade certs init'"
              .formatted(folder.resolve(AUTHORITY)));
    }
  }

  private Path authority(String file) {
    return folder.resolve(AUTHORITY).resolve(file);
  }

  private static List<X509Certificate> read(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      Collection<? extends Certificate> found =
          CertificateFactory.getInstance("X.509").generateCertificates(in);
      if (found.isEmpty()) {
        throw new IOException(file + " holds no certificate");
      }
      return found.stream().map(X509Certificate.class::cast).toList();
    } catch (GeneralSecurityException e) {
      throw new IOException(file + " holds no valid certificate: " + e.getMessage(), e);
    }
  }

  private static String pem(List<X509Certificate> certificates) throws IOException {
    StringBuilder text = new StringBuilder();
    try {
      for (X509Certificate each : certificates) {
        text.append(PrivateFile.pem("CERTIFICATE", each.getEncoded()));
      }
    } catch (GeneralSecurityException e) {
      throw new IOException("cannot encode a certificate: " + e.getMessage(), e);
    }
    return text.toString();
  }
}
