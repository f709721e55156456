package dev.palisade.cli.backup;

import dev.palisade.cli.base.CommandEnvironment;
import dev.palisade.cli.base.SecretFile;
import dev.palisade.tls.PemKeys;
import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.TlsChannelCredentials;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** How to reach an etcd, with the names that etcdctl uses for its certificates. */
final class EtcdOptions {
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
