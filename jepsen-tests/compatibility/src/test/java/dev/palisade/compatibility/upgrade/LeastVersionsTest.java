package dev.palisade.compatibility.upgrade;

import static dev.palisade.compatibility.upgrade.LeastVersions.OLDEST_FIRST;
import static dev.palisade.compatibility.upgrade.LeastVersions.find;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Generated code needs a runtime that is at least as new as its generator. */
class LeastVersionsTest {
  private static final Path PROTO = Path.of("../../proto");

  @Test
  void protocIsNoNewerThanTheLeastProtobuf() throws IOException {
    Path generated =
        PROTO.resolve("target/generated-sources/protobuf/dev/palisade/proto/kv/PutRequest.java");
    requireNoNewer(find("Protobuf Java Version: ([\\d.]+)", generated), "Protobuf");
  }

  /** Its code does not name its version. */
  @Test
  void theGeneratorOfStubsIsNoNewerThanTheLeastGrpc() throws IOException {
    String property =
        find("protoc-gen-grpc-java</artifactId>\\s*<version>\\$\\{(.+)}", PROTO.resolve("pom.xml"));
    requireNoNewer(find("<" + property + ">([\\d.]+)<", Path.of("../../pom.xml")), "gRPC");
  }

  private static void requireNoNewer(String generator, String library) throws IOException {
    String least = LeastVersions.of(library);
    assertThat(OLDEST_FIRST.compare(generator, least))
        .withFailMessage(
            "the generator of %s is %s, but docs/build/client.md promises applications %s; lower it in pom.xml",
            library, generator, least)
        .isNotPositive();
  }
}
