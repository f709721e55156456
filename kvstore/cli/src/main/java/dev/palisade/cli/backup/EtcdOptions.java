package dev.palisade.cli.backup;

import dev.palisade.cli.base.CommandEnvironment;
import dev.palisade.cli.base.SecretFile;
import dev.palisade.internal.tls.HolderNames;
import dev.palisade.internal.tls.PemKeys;
import dev.palisade.kv.access.Credential;
import dev.palisade.kv.access.Principal;
import dev.palisade.kv.access.Role;
import dev.palisade.kv.migration.live.EtcdSource;
import dev.palisade.kv.server.port.Bcrypt;
import dev.palisade.proto.etcd.AuthenticateRequest;
import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.TlsChannelCredentials;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** How to reach an etcd, with the names that etcdctl uses for its certificates. */
final class EtcdOptions {
  /** As in etcd. */
  private static final int BCRYPT_COST = 10;

  @Option(
      names = "--etcd",
      required = true,
      paramLabel = "URL",
      description = "One member, for example https://etcd-1:2379.")
  private String url = "";

  @Option(names = "--cacert", paramLabel = "FILE", description = "The CA of etcd's certificate.")
  private @Nullable String authority;

  @Option(names = "--cert", paramLabel = "FILE", description = "The certificate to show to etcd.")
  private @Nullable String certificate;

  @Option(names = "--key", paramLabel = "FILE", description = "Its private key.")
  private @Nullable String key;

  @Option(
      names = "--user-file",
      paramLabel = "FILE",
      description = "Log in to etcd with the NAME:PASSWORD in this file.")
  private @Nullable String user;

  String url() {
    return url;
  }

  EtcdSource connect(CommandEnvironment environment) throws IOException {
    String endpoint = url.replaceAll("^https?://|/$", "");
    if (!endpoint.matches("[^,/@]+:\\d{1,5}")) {
      throw new IllegalArgumentException(
          "invalid --etcd; expected one member, such as https://etcd-1:2379");
    }
    return new EtcdSource(Grpc.newChannelBuilder(endpoint, credentials(environment)));
  }

  void logIn(EtcdSource source, CommandEnvironment environment) throws IOException {
    if (user != null) {
      String[] login =
          SecretFile.lines(environment.path(user)).stream().findFirst().orElse("").split(":", 2);
      if (login.length < 2) {
        throw new IllegalArgumentException("--user-file " + user + " has no NAME:PASSWORD");
      }
      source.logIn(login[0].strip(), login[1]);
    }
  }

  /** The user that etcd has accepted, with the role root. */
  Principal asAdministrator(EtcdSource source, CommandEnvironment environment) throws IOException {
    List<String> roles = List.of(Role.ROOT.name());
    if (source.login() instanceof AuthenticateRequest login) {
      return new Principal(
          login.getName(),
          roles,
          List.of(new Credential.Bcrypt(1, Bcrypt.hash(login.getPassword(), BCRYPT_COST))));
    }
    String name =
        commonName(environment)
            .orElseThrow(
                () ->
                    new IOException(
                        "etcd refuses a snapshot; give --user-file for a user with the role root"));
    return new Principal(name, roles, List.of(new Credential.Certificate(1, name)));
  }

  private Optional<String> commonName(CommandEnvironment environment) throws IOException {
    if (certificate == null) {
      return Optional.empty();
    }
    try (InputStream file = Files.newInputStream(environment.path(certificate))) {
      var shown =
          (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(file);
      return HolderNames.commonName(shown.getSubjectX500Principal());
    } catch (CertificateException e) {
      throw new IOException("cannot read --cert " + certificate + ": " + e.getMessage(), e);
    }
  }

  private ChannelCredentials credentials(CommandEnvironment environment) throws IOException {
    if (!url.startsWith("https:") && authority == null && certificate == null) {
      return InsecureChannelCredentials.create();
    }
    TlsChannelCredentials.Builder tls = TlsChannelCredentials.newBuilder();
    if (authority != null) {
      tls.trustManager(environment.path(authority).toFile());
    }
    if (certificate != null && key != null) {
      String chain = Files.readString(environment.path(certificate), StandardCharsets.ISO_8859_1);
      String secret = Files.readString(environment.path(key), StandardCharsets.ISO_8859_1);
      tls.keyManager(streamOf(chain), streamOf(PemKeys.asPkcs8(chain, secret)));
    } else if (certificate != null || key != null) {
      throw new IllegalArgumentException("give both --cert and --key");
    }
    return tls.build();
  }

  private static InputStream streamOf(String pem) {
    return new ByteArrayInputStream(pem.getBytes(StandardCharsets.ISO_8859_1));
  }
}
