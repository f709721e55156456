package dev.palisade.client;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import io.grpc.NameResolverRegistry;
import java.net.URI;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** An application may replace gRPC's resolver for the whole process, and its own may fail. */
@Isolated
final class OpenFailureTest {
  private static final class Failing extends NameResolverProvider {
    final RuntimeException failure = new IllegalStateException("the resolver has no settings");

    @Override
    public NameResolver newNameResolver(URI target, NameResolver.Args arguments) {
      throw failure;
    }

    @Override
    public String getDefaultScheme() {
      return "dns";
    }

    @Override
    protected boolean isAvailable() {
      return true;
    }

    @Override
    protected int priority() {
      return 10;
    }
  }

  @Test
  void anErrorInOpeningAConnectionReachesTheCallerAndTheClientRecovers() {
    Failing resolver = new Failing();
    ReadOptions hurried = ReadOptions.linearizable().withTimeout(Duration.ofMillis(200));
    try (FakeNode node = FakeNode.leading(new FakeStore());
        PalisadeClient client =
            PalisadeClient.builder()
                .endpoints(node.endpoint())
                .timeout(Duration.ofSeconds(60))
                .build()) {
      NameResolverRegistry.getDefaultRegistry().register(resolver);
      try {
        await()
            .atMost(Duration.ofSeconds(60))
            .untilAsserted(
                () ->
                    assertThatThrownBy(() -> client.get("k", hurried))
                        .isInstanceOf(TimedOutException.class)
                        .hasMessageContaining("the resolver has no settings")
                        .hasCause(resolver.failure));
      } finally {
        NameResolverRegistry.getDefaultRegistry().deregister(resolver);
      }

      client.put("k", "v");
    }
  }
}
