package dev.palisade.kv.backup.targets;

import dev.palisade.internal.tls.Pem;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.NonRetryableException;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttribute;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;

/** Sets up Amazon's client so that it works with other servers too. */
final class S3Clients {
  /** A request with this attribute is built and signed, and then fails instead of being sent. */
  static final ExecutionAttribute<Boolean> DRY_RUN = new ExecutionAttribute<>("PalisadeDryRun");

  /** Only a backstop: {@link HedgedCalls} gives up before. */
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private S3Clients() {}

  static S3Client open(
      S3Address address,
      BucketCredentials credentials,
      Map<String, String> variables,
      boolean isInsecure)
      throws IOException {
    UrlConnectionHttpClient.Builder http =
        UrlConnectionHttpClient.builder().connectionTimeout(TIMEOUT).socketTimeout(TIMEOUT);
    // The variable may be meant for other programs, and name a file that only they can read.
    Optional<Path> bundle =
        Optional.ofNullable(variables.get("AWS_CA_BUNDLE"))
            .map(Path::of)
            .filter(Files::isRegularFile)
            .filter(S3Clients::hasCertificates);
    Optional<Path> authorities = address.option("ca-file").map(Path::of).or(() -> bundle);
    if (authorities.isPresent()) {
      TrustManager[] trust = alsoTrusting(authorities.get());
      http.tlsTrustManagersProvider(() -> trust);
    }
    String region =
        address.option("region").orElse(variables.getOrDefault("AWS_REGION", "us-east-1"));
    S3ClientBuilder builder =
        S3Client.builder()
            .defaultsMode(DefaultsMode.STANDARD)
            .region(Region.of(region))
            .credentialsProvider(credentials)
            .forcePathStyle(address.isPathStyle())
            // Many other servers know neither the newer checksums nor chunked bodies.
            .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
            .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
            // "Expect" costs a round trip, and the JDK drops the reason of a refusal that follows
            // it.
            .serviceConfiguration(
                s3 -> s3.chunkedEncodingEnabled(false).expectContinueEnabled(false))
            .overrideConfiguration(
                settings -> {
                  if (!isInsecure) {
                    settings.addExecutionInterceptor(new PlainTextCheck());
                  }
                  settings.addExecutionInterceptor(new DryRun());
                  if (credentials.areFromFile()) {
                    // The SDK must not read the file again, and fail while it is being renewed.
                    settings.defaultProfileFile(ProfileFile.aggregator().build());
                  }
                })
            .httpClientBuilder(http);
    address.endpoint().ifPresent(builder::endpointOverride);
    try {
      return builder.build();
    } catch (IllegalArgumentException e) {
      // The SDK parses its standard files whatever it is told, and names neither.
      throw new IOException(
          "cannot set up the S3 client: "
              + e.getMessage()
              + "; check ~/.aws and the files that AWS_SHARED_CREDENTIALS_FILE and AWS_CONFIG_FILE"
              + " name: each needs a [profile] line, in UTF-8 without a byte order mark",
          e);
    }
  }

  private static boolean hasCertificates(Path bundle) {
    try {
      return alsoTrusting(bundle).length > 0;
    } catch (IOException | IllegalArgumentException e) {
      LoggerFactory.getLogger("palisade.backup").info("ignoring AWS_CA_BUNDLE: {}", e.getMessage());
      return false;
    }
  }

  /** Trusts the certificates of this file, and those that Java trusts anyway. */
  private static TrustManager[] alsoTrusting(Path file) throws IOException {
    String text = new String(SmallFile.read("the CA file", file), StandardCharsets.ISO_8859_1);
    List<X509Certificate> all = new ArrayList<>(Pem.certificates("the CA file " + file, text));
    try {
      for (TrustManager usual : trusting(null)) {
        if (usual instanceof X509TrustManager manager) {
          all.addAll(List.of(manager.getAcceptedIssuers()));
        }
      }
      KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
      store.load(null, null);
      for (X509Certificate each : all) {
        store.setCertificateEntry("ca-" + store.size(), each);
      }
      return trusting(store);
    } catch (GeneralSecurityException e) {
      throw new IOException("cannot use the CA file " + file + ": " + e.getMessage(), e);
    }
  }

  private static TrustManager[] trusting(@Nullable KeyStore store) throws GeneralSecurityException {
    TrustManagerFactory factory =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    factory.init(store);
    return factory.getTrustManagers();
  }

  private static final class DryRun implements ExecutionInterceptor {
    @Override
    public void beforeTransmission(
        Context.BeforeTransmission context, ExecutionAttributes attributes) {
      if (attributes.getOptionalAttribute(DRY_RUN).isPresent()) {
        throw NonRetryableException.create("a dry run");
      }
    }
  }
}
