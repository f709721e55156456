import static org.assertj.core.api.Assertions.assertThat;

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
import org.springframework.context.annotation.Bean;

/** Applications of Spring Boot with the starter. */
public class Starter {
  public static class Job implements Supplier<FenceToken> {
    @Override
    @FencedLeader("job")
    public FenceToken get() {
      return FencedLeaders.currentToken();
    }
  }

  public static class WithPrivateMethod implements Supplier<FenceToken> {
    @Override
    @FencedLeader("job")
    public FenceToken get() {
      return help();
    }

    @FencedLeader("job")
    private FenceToken help() {
      return FencedLeaders.currentToken();
    }
  }

  public static class WithFinalMethod implements Supplier<FenceToken> {
    @Override
    @FencedLeader("job")
    public FenceToken get() {
      return help();
    }

    @FencedLeader("job")
    final FenceToken help() {
      return FencedLeaders.currentToken();
    }
  }

  public static class Ledger extends Job implements AutoCloseable {
    @Override
    @FencedLeader("job")
    public void close() {}
  }

  public static class NeverClosed {
    @Bean(destroyMethod = "")
    public Ledger ledger() {
      return new Ledger();
    }
  }

  public static class Report {
    @FencedLeader("job")
    public String write() {
      return "written";
    }
  }

  public static void aMethodRunsOnlyOnTheLeader(Node node) throws Exception {
    runsOnlyOnTheLeader(node, Job.class);
  }

  public static void aPrivateMethodRunsWithinAGuardedOne(Node node) throws Exception {
    runsOnlyOnTheLeader(node, WithPrivateMethod.class);
  }

  public static void aFinalMethodRunsWithinAGuardedOne(Node node) throws Exception {
    runsOnlyOnTheLeader(node, WithFinalMethod.class);
  }

  public static void closeIsAnOrdinaryMethodIfSpringDoesNotCallIt(Node node) throws Exception {
    runsOnlyOnTheLeader(node, NeverClosed.class);
  }

  public static void withoutEndpointsAMethodJustRuns() throws Exception {
    try (var application = Applications.start(Report.class, Map.of())) {
      assertThat(application.getBean(Report.class).write()).isEqualTo("written");
    }
  }

  private static void runsOnlyOnTheLeader(Node node, Class<?> beans) {
    try (PalisadeClient client = node.client();
        LockHandle another = client.locks().acquire("job", AcquireOptions.ttl(Node.PATIENCE));
        var application =
            Applications.start(beans, Map.of("palisade.endpoints", node.endpoint()))) {
      Supplier<?> job = application.getBean(Supplier.class);
      assertThat(job.get()).isNull();
      another.close();
      FenceToken token = (FenceToken) Node.eventually().until(job::get, Objects::nonNull);
      assertThat(token.token()).isGreaterThan(another.token().token());
      assertThat(client.fences().check(token).live()).isTrue();
    }
  }
}
