package dev.palisade.guards.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.palisade.guards.boot.library.PackagePrivateJob;
import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;
import java.util.concurrent.Flow;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.scheduling.annotation.Scheduled;
import reactor.core.publisher.Mono;

/** An application does not start with a method that could run on an instance that does not lead. */
class FencedLeaderRefusalsTest {
  private final ApplicationContextRunner application =
      new ApplicationContextRunner()
          .withConfiguration(AutoConfigurations.of(FencedLeaderAutoConfiguration.class));

  static class Plain {
    @FencedLeader("job")
    public void work() {}
  }

  static final class FinalClass extends Plain {}

  static class FinalMethod extends Plain {
    @Override
    public final void work() {}
  }

  static class PrivateMethod {
    @FencedLeader("job")
    @SuppressWarnings("UnusedMethod")
    private void work() {}
  }

  static class StaticMethod {
    @FencedLeader("job")
    public static void work() {}
  }

  static class Initializing implements InitializingBean {
    @Override
    @FencedLeader("job")
    public void afterPropertiesSet() {
      throw new AssertionError("it ran");
    }
  }

  static class Constructed {
    @PostConstruct
    @FencedLeader("job")
    public void work() {
      throw new AssertionError("it ran");
    }
  }

  static class Destroyed {
    @PreDestroy
    @FencedLeader("job")
    public void work() {}
  }

  static class ConstructedByItsSuperclass extends Constructed {
    @Override
    public void work() {
      throw new AssertionError("it ran");
    }
  }

  static class OfAnotherPackage extends PackagePrivateJob {}

  static class Primitive {
    @FencedLeader("job")
    public int work() {
      return 1;
    }
  }

  static class Reactive {
    @FencedLeader("job")
    public Mono<String> work() {
      return Mono.empty();
    }
  }

  static class Publishing {
    @FencedLeader("job")
    public Flow.Publisher<String> work() {
      return subscriber -> {};
    }
  }

  static class Nameless {
    @FencedLeader("")
    public void work() {}
  }

  static class OutsideItsInterface extends Plain implements Runnable {
    @Override
    public void run() {}
  }

  static class ScheduledHelper extends Plain {
    @Scheduled(fixedDelay = 1_000)
    @FencedLeader("job")
    @SuppressWarnings("UnusedMethod")
    private void help() {}
  }

  static class HelperOfTheSameElection extends Plain {
    @FencedLeader("job")
    @SuppressWarnings("UnusedMethod")
    private void help() {}
  }

  static class Closed implements AutoCloseable {
    @Override
    @FencedLeader("job")
    public void close() {}
  }

  static Stream<Arguments> causes() {
    return Stream.of(
        arguments(Plain.class, "set palisade.endpoints"),
        arguments(FinalClass.class, "a final class"),
        arguments(FinalMethod.class, "a final method"),
        arguments(PrivateMethod.class, "a private method"),
        arguments(ScheduledHelper.class, "a private method"),
        arguments(HelperOfTheSameElection.class, "a private method"),
        arguments(Closed.class, "init and destroy methods"),
        arguments(StaticMethod.class, "a static method"),
        arguments(Initializing.class, "init and destroy methods"),
        arguments(Constructed.class, "init and destroy methods"),
        arguments(ConstructedByItsSuperclass.class, "init and destroy methods"),
        arguments(Destroyed.class, "init and destroy methods"),
        arguments(OfAnotherPackage.class, "a package-private method of another package"),
        arguments(Primitive.class, "cannot return a primitive"),
        arguments(Reactive.class, "the work of a Mono runs when somebody subscribes"),
        arguments(Publishing.class, "the work of a Publisher runs when somebody subscribes"),
        arguments(Nameless.class, "name has 0 bytes"));
  }

  private static void requireRefusal(ApplicationContextRunner runner, Class<?> bean, String cause) {
    runner.run(
        context ->
            assertThat(context)
                .getFailure()
                .hasMessageContainingAll("@FencedLeader on " + bean.getName(), cause));
  }

  @ParameterizedTest
  @MethodSource("causes")
  void theErrorNamesTheCause(Class<?> bean, String cause) {
    requireRefusal(application.withBean(bean), bean, cause);
  }

  @ParameterizedTest
  @MethodSource("causes")
  void aLazyBeanIsRefusedAtTheStartToo(Class<?> bean, String cause) {
    requireRefusal(
        application.withInitializer(
            context ->
                ((GenericApplicationContext) context)
                    .registerBean(bean, definition -> definition.setLazyInit(true))),
        bean,
        cause);
  }

  @Test
  void aProxyOfInterfacesMustHaveTheMethod() {
    requireRefusal(
        application.withBean(OutsideItsInterface.class),
        OutsideItsInterface.class,
        "only the methods of its interfaces");
  }

  @ParameterizedTest
  @ValueSource(
      classes = {
        Plain.class,
        FinalClass.class,
        FinalMethod.class,
        PrivateMethod.class,
        StaticMethod.class,
        Destroyed.class,
        OfAnotherPackage.class,
        OutsideItsInterface.class
      })
  void theErrorNamesASwitchWithWhichTheApplicationStarts(Class<?> bean) {
    String allow = "palisade.allow-unguarded=true";
    requireRefusal(application.withBean(bean), bean, allow);
    application
        .withPropertyValues(allow)
        .withBean(bean)
        .run(context -> assertThat(context).hasNotFailed());
  }

  @Test
  void anInitMethodIsRefused() {
    requireRefusal(
        application.withBean(Plain.class, Plain::new, bean -> bean.setInitMethodName("work")),
        Plain.class,
        "init and destroy methods");
  }

  @Test
  void anObjectThatGotNoProxyIsRefused() {
    requireRefusal(
        application.withInitializer(
            context -> context.getBeanFactory().registerSingleton("plain", new Plain())),
        Plain.class,
        "has no proxy");
  }
}
