import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.palisade.client.AcquireOptions;
import dev.palisade.client.FenceToken;
import dev.palisade.client.LockHandle;
import dev.palisade.client.PalisadeClient;
import dev.palisade.compatibility.libraries.Applications;
import dev.palisade.compatibility.libraries.Node;
import dev.palisade.guards.boot.FencedLeader;
import dev.palisade.guards.boot.FencedLeaders;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.springframework.context.annotation.Lazy;

/** Applications of Spring Boot with the starter. */
public class Starter {
  public interface Job extends Supplier<FenceToken> {
    @Override
    @FencedLeader("job")
    FenceToken get();
  }

  @Lazy
  public static class Inheriting implements Job {
    @Override
    public FenceToken get() {
      return FencedLeaders.currentToken();
    }
  }

  public static class Final {
    @FencedLeader("job")
    public final void work() {}
  }

  public static void aLazyBeanInheritsTheAnnotation(Node node) throws Exception {
    runsOnlyOnTheLeader(node, Inheriting.class);
  }

  public static void aFinalMethodIsRefused(Node node) throws Exception {
    assertThatThrownBy(
            () ->
                Applications.start(Final.class, Map.of("palisade.endpoints", node.endpoint()))
                    .close())
        .hasRootCauseInstanceOf(IllegalStateException.class);
  }

  public static void aMethodWithoutAClientIsRefused() throws Exception {
    assertThatThrownBy(() -> Applications.start(Inheriting.class, Map.of()).close())
        .isInstanceOf(IllegalStateException.class);
  }

  private static void runsOnlyOnTheLeader(Node node, Class<?> beans) {
    try (PalisadeClient client = node.client();
        LockHandle another = client.locks().acquire("job", AcquireOptions.ttl(Node.PATIENCE));
        var application =
            Applications.start(beans, Map.of("palisade.endpoints[0]", node.endpoint()))) {
      Supplier<?> job = application.getBean(Supplier.class);
      assertThat(job.get()).isNull();
      another.close();
      FenceToken token = (FenceToken) Node.eventually().until(job::get, Objects::nonNull);
      assertThat(token.token()).isGreaterThan(another.token().token());
      assertThat(client.fences().check(token).live()).isTrue();
    }
  }
}
