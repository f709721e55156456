package dev.palisade.guards.boot;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.client.PalisadeClient;
import dev.palisade.internal.tls.Tls;
import dev.palisade.internal.tls.issue.CertificateFolder;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.RecordComponent;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

class PalisadeStarterTest {
  private static final String METADATA = "/META-INF/spring-configuration-metadata.json";

  private final ApplicationContextRunner application =
      new ApplicationContextRunner()
          .withConfiguration(
              AutoConfigurations.of(PalisadeAutoConfiguration.class, SslAutoConfiguration.class));

  @Test
  void withoutEndpointsThereIsNoClient() {
    application.run(context -> assertThat(context).doesNotHaveBean(PalisadeClient.class));
  }

  @Test
  @Tag("long")
  void anSslBundleIsTheIdentityOfTheClient(@TempDir Path folder) throws IOException {
    CertificateFolder certificates = new CertificateFolder(folder, Duration.ofDays(30));
    certificates.create(7);
    Path identity = certificates.issueClient("billing");
    AtomicReference<Path> used = new AtomicReference<>();
    application
        .withPropertyValues(
            "palisade.endpoints=localhost:1",
            "palisade.ssl-bundle=store",
            "spring.ssl.bundle.pem.store.keystore.certificate=file:" + identity.resolve("tls.crt"),
            "spring.ssl.bundle.pem.store.keystore.private-key=file:" + identity.resolve("tls.key"),
            "spring.ssl.bundle.pem.store.truststore.certificate=file:" + identity.resolve("ca.crt"))
        .run(
            context -> {
              assertThat(context).hasSingleBean(PalisadeClient.class);
              Path files = context.getBean(SslBundleFolder.class).path();
              used.set(files);
              try (Tls tls = Tls.open(files);
                  Tls original = Tls.open(identity)) {
                assertThat(tls.expiresAt()).isEqualTo(original.expiresAt());
              }
            });
    assertThat(Files.exists(Objects.requireNonNull(used.get()))).as("the key stays").isFalse();
  }

  @Test
  void everyPropertyIsDescribedForEditors() throws IOException {
    try (InputStream in =
        Objects.requireNonNull(PalisadeProperties.class.getResourceAsStream(METADATA))) {
      String metadata = new String(in.readAllBytes(), StandardCharsets.UTF_8);
      assertThat(Stream.of(PalisadeProperties.class.getRecordComponents()))
          .extracting(RecordComponent::getName)
          .map(name -> name.replaceAll("([A-Z])", "-$1").toLowerCase(Locale.ROOT))
          .allSatisfy(name -> assertThat(metadata).contains("\"palisade." + name + "\""));
    }
  }
}
