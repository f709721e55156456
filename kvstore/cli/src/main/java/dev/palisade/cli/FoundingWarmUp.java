package dev.palisade.cli;

import dev.palisade.cli.etcd.GivenFlags;
import dev.palisade.cli.etcd.Translation;
import dev.palisade.cli.local.FreePorts;
import dev.palisade.internal.tls.Tls;
import dev.palisade.internal.tls.TlsFolder;
import dev.palisade.internal.tls.issue.CertificateAuthority;
import dev.palisade.kv.server.Bootstrap;
import dev.palisade.kv.server.NodeSupervisor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.spec.MGF1ParameterSpec;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.PSSParameterSpec;
import java.security.spec.X509EncodedKeySpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.security.auth.x500.X500Principal;

/** The part of the {@link WarmUp} that founds a cluster from etcd's flags, and calls it lightly. */
final class FoundingWarmUp {
  private static final int MEMBERS = 3;
  private static final int SIGNATURES = 100;

  /** Only a node without clients practises. */
  private static final long QUIET_MILLIS = 3_000;

  private final Path folder;

  private final List<String> endpoints;

  FoundingWarmUp(Path folder) throws IOException {
    this.folder = folder;

    endpoints =
        FreePorts.choose(2 * MEMBERS, ThreadLocalRandom.current()).stream()
            .map(port -> "127.0.0.1:" + port)
            .toList();
  }

  void run()
      throws IOException, InterruptedException, ExecutionException, GeneralSecurityException {
    issueCertificate();
    signWithRsa();
    List<Callable<NodeSupervisor>> starts =
        IntStream.range(0, MEMBERS)
            .<Callable<NodeSupervisor>>mapToObj(i -> () -> start(i))
            .toList();
    List<NodeSupervisor> running = new ArrayList<>();
    try (var threads = Executors.newCachedThreadPool();
        Tls client = Tls.openForClient(folder)) {
      for (Future<NodeSupervisor> node : threads.invokeAll(starts, 2, TimeUnit.MINUTES)) {
        running.add(node.get());
      }
      Thread.sleep(QUIET_MILLIS);
      new EtcdWarmUp(1_500, 2).run(List.of(), endpoints.subList(MEMBERS, 2 * MEMBERS), client);
    } finally {
      running.forEach(NodeSupervisor::stop);
    }
  }

  private NodeSupervisor start(int member) throws IOException, InterruptedException {
    NodeProcess process = new NodeProcess(Map.of());
    Translation flags =
        new Translation(GivenFlags.read(flagsOf(member), Map.of(), folder), Map.of(), folder);
    return process.start(
        Bootstrap.run(
            flags.initialCluster(), null, ids -> flags.config(ids, process.memory()), () -> {}));
  }

  private List<String> flagsOf(int member) {
    List<String> flags =
        new ArrayList<>(
            List.of(
                "--name=m" + member,
                "--listen-peer-urls=" + urlOf(member),
                "--initial-advertise-peer-urls=" + urlOf(member),
                "--listen-client-urls=" + urlOf(MEMBERS + member),
                "--advertise-client-urls=" + urlOf(MEMBERS + member),
                "--quota-backend-bytes=8000000000",
                IntStream.range(0, MEMBERS)
                    .mapToObj(i -> "m" + i + "=" + urlOf(i))
                    .collect(Collectors.joining(",", "--initial-cluster=", ""))));
    for (String side : List.of("--", "--peer-")) {
      flags.add(side + "cert-file=" + folder.resolve(TlsFolder.CERTIFICATE));
      flags.add(side + "key-file=" + folder.resolve(TlsFolder.KEY));
      flags.add(side + "trusted-ca-file=" + folder.resolve(TlsFolder.AUTHORITIES));
    }
    return flags;
  }

  private String urlOf(int port) {
    return "https://" + endpoints.get(port);
  }

  /** One for all members and the client. It names no cluster, since the founders choose the id. */
  private void issueCertificate() throws IOException, GeneralSecurityException {
    var validity = CertificateAuthority.Validity.from(Instant.now(), Duration.ofDays(365));
    CertificateAuthority authority = CertificateAuthority.create(1, validity);
    var own = authority.issue(new X500Principal("CN=warm-up"), List.of("127.0.0.1"), validity);
    write(TlsFolder.AUTHORITIES, "CERTIFICATE", authority.certificate().getEncoded());
    write(TlsFolder.CERTIFICATE, "CERTIFICATE", own.certificate().getEncoded());
    write(TlsFolder.KEY, "PRIVATE KEY", own.key().getEncoded());
  }

  private void write(String file, String label, byte[] der) throws IOException {
    Files.writeString(
        folder.resolve(file),
        "-----BEGIN %1$s-----\n%2$s\n-----END %1$s-----\n"
            .formatted(label, Base64.getMimeEncoder().encodeToString(der)));
  }

  /** Most installers issue such keys, and our CA does not. */
  private static void signWithRsa() throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
    generator.initialize(2_048);
    KeyPair pair = generator.generateKeyPair();
    KeyFactory keys = KeyFactory.getInstance("RSA");
    Signature ofHandshake = Signature.getInstance("RSASSA-PSS");
    ofHandshake.setParameter(
        new PSSParameterSpec("SHA-256", "MGF1", MGF1ParameterSpec.SHA256, 32, 1));
    for (int i = 0; i < SIGNATURES; i++) {
      Signature signature = i % 2 == 0 ? ofHandshake : Signature.getInstance("SHA256withRSA");
      signature.initSign(
          keys.generatePrivate(new PKCS8EncodedKeySpec(pair.getPrivate().getEncoded())));
      byte[] signed = signature.sign();
      signature.initVerify(
          keys.generatePublic(new X509EncodedKeySpec(pair.getPublic().getEncoded())));
      var _ = signature.verify(signed);
    }
  }
}
