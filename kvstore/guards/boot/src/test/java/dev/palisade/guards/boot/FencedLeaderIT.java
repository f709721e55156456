package dev.palisade.guards.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.palisade.client.AcquireOptions;
import dev.palisade.client.LockHandle;
import dev.palisade.client.PalisadeClient;
import dev.palisade.test.Palisade;
import dev.palisade.test.TestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.core.Ordered;

/** However a bean is written, its method runs on the leader, and only there. */
@Palisade(nodes = 1)
@Timeout(180)
@Tag("slow")
class FencedLeaderIT {
  private static final String RAN = "ran";

  private final TestCluster cluster;

  FencedLeaderIT(TestCluster cluster) {
    this.cluster = cluster;
  }

  interface Job<T> {
    @FencedLeader("job")
    T work(T result);
  }

  static class OfInterface implements Job<String> {
    @Override
    public String work(String result) {
      return result;
    }
  }

  static class Unmarked {
    public Object work(Object result) {
      return result;
    }
  }

  static class OfInterfaceOfSubclass extends Unmarked implements Job<Object> {}

  static class Plain {
    @FencedLeader("job")
    String work() {
      return RAN;
    }
  }

  static class OfSuperclass extends Plain {
    @Override
    String work() {
      return RAN;
    }
  }

  static final class FinalWithInterface implements Supplier<String> {
    @Override
    @FencedLeader("job")
    public String get() {
      return RAN;
    }
  }

  /** Keeps a bean to call it later, as the post-processors for listeners of messages do. */
  static class Listeners implements BeanPostProcessor, Ordered {
    final List<Plain> kept = new ArrayList<>();

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
      if (bean instanceof Plain plain) {
        kept.add(plain);
      }
      return bean;
    }

    @Override
    public int getOrder() {
      return LOWEST_PRECEDENCE;
    }
  }

  private ApplicationContextRunner withoutEndpoints() {
    return new ApplicationContextRunner()
        .withConfiguration(
            AutoConfigurations.of(PalisadeAutoConfiguration.class, AopAutoConfiguration.class));
  }

  /** With the endpoints as Spring reads a list in YAML. */
  private ApplicationContextRunner application() {
    return withoutEndpoints()
        .withPropertyValues("palisade.endpoints[0]=" + cluster.endpoints().get(0));
  }

  private void requireOnlyOnLeader(
      ApplicationContextRunner application, Function<ApplicationContext, Object> call) {
    LockHandle another = cluster.client().locks().acquire("job", AcquireOptions.standard());
    application.run(
        context -> {
          assertThat(call.apply(context)).as("while another leads").isNull();
          another.close();
          await("it leads")
              .atMost(Duration.ofSeconds(60))
              .until(() -> RAN.equals(call.apply(context)));
        });
  }

  @SuppressWarnings("unchecked")
  private static Object callJob(ApplicationContext context) {
    return context.getBean(Job.class).work(RAN);
  }

  private static Object callPlain(ApplicationContext context) {
    return context.getBean(Plain.class).work();
  }

  @ParameterizedTest
  @ValueSource(strings = {"auto=true", "auto=false", "proxy-target-class=false"})
  void theAnnotationIsInheritedWithEveryKindOfProxy(String aop) {
    ApplicationContextRunner application = application().withPropertyValues("spring.aop." + aop);
    requireOnlyOnLeader(application.withBean(OfInterface.class), FencedLeaderIT::callJob);
    requireOnlyOnLeader(application.withBean(OfInterfaceOfSubclass.class), FencedLeaderIT::callJob);
    requireOnlyOnLeader(application.withBean(OfSuperclass.class), FencedLeaderIT::callPlain);
  }

  @Test
  void aLambdaInheritsTheAnnotation() {
    Job<String> lambda = result -> result;
    requireOnlyOnLeader(application().withBean(Job.class, () -> lambda), FencedLeaderIT::callJob);
  }

  @Test
  void aProxyOfInterfacesGuardsAFinalClass() {
    requireOnlyOnLeader(
        application()
            .withPropertyValues("spring.aop.proxy-target-class=false")
            .withBean(FinalWithInterface.class),
        context -> context.getBean(Supplier.class).get());
  }

  @Test
  void aBeanThatIsAProxyAlreadyIsGuarded() {
    Supplier<?> proxy = (Supplier<?>) new ProxyFactory(new FinalWithInterface()).getProxy();
    requireOnlyOnLeader(
        application().withBean(Supplier.class, () -> proxy),
        context -> context.getBean(Supplier.class).get());
  }

  @Test
  void lazyAndPrototypeBeansJoinWhenTheyAreCreated() {
    requireOnlyOnLeader(
        application().withBean(Plain.class, Plain::new, bean -> bean.setLazyInit(true)),
        FencedLeaderIT::callPlain);
    requireOnlyOnLeader(
        application().withBean(Plain.class, Plain::new, bean -> bean.setScope("prototype")),
        FencedLeaderIT::callPlain);
  }

  @Test
  void theCallThatCreatesALazyBeanRunsOnTheOnlyInstance() {
    application()
        .withBean(Plain.class, Plain::new, bean -> bean.setLazyInit(true))
        .run(context -> assertThat(callPlain(context)).isEqualTo(RAN));
  }

  @Test
  void aPostProcessorThatKeepsTheBeanGetsTheProxy() {
    requireOnlyOnLeader(
        application().withBean(Listeners.class).withBean(Plain.class),
        context -> context.getBean(Listeners.class).kept.get(0).work());
  }

  @Test
  void aClientOfTheApplicationNeedsNoEndpoints() {
    requireOnlyOnLeader(
        withoutEndpoints()
            .withBean(PalisadeClient.class, () -> cluster.newClient(settings -> settings))
            .withBean(Plain.class),
        FencedLeaderIT::callPlain);
  }
}
