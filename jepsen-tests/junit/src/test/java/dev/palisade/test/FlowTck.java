package dev.palisade.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Flow;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.DynamicTest;
import org.reactivestreams.tck.PublisherVerification;
import org.reactivestreams.tck.TestEnvironment;
import org.reactivestreams.tck.flow.FlowPublisherVerification;
import org.testng.annotations.Test;

/**
 * The Reactive Streams TCK for a publisher that never completes, as tests of JUnit. The TCK skips
 * an optional test that fails; here, every test that is not left out by name must pass.
 */
final class FlowTck<T> extends FlowPublisherVerification<T> {
  private static final long PATIENCE_MILLIS = 30_000;
  private static final long SILENCE_MILLIS = 100;
  private static final long POLL_MILLIS = 20;
  private static final int TESTS_AT_ONCE = 6;

  private static final Set<String> NEED_COMPLETION =
      Set.of(
          "required_createPublisher1MustProduceAStreamOfExactly1Element",
          "required_createPublisher3MustProduceAStreamOfExactly3Elements",
          "required_spec102_maySignalLessThanRequestedAndTerminateSubscription",
          "stochastic_spec103_mustSignalOnMethodsSequentially",
          "required_spec105_mustSignalOnCompleteWhenFiniteStreamTerminates",
          "optional_spec105_emptyStreamMustTerminateBySignallingOnComplete",
          "required_spec107_mustNotEmitFurtherSignalsOnceOnCompleteHasBeenSignalled",
          "optional_spec111_multicast_mustProduceTheSameElementsInTheSameSequenceToAllOfItsSubscribersWhenRequestingManyUpfrontAndCompleteAsExpected",
          "optional_spec111_multicast_mustProduceTheSameElementsInTheSameSequenceToAllOfItsSubscribersWhenRequestingOneByOne",
          "required_spec317_mustSupportAPendingElementCountUpToLongMaxValue",
          "required_spec317_mustSupportACumulativePendingElementCountUpToLongMaxValue");

  /** It expects certain words in a message. */
  private static final String WORDING =
      "optional_spec309_requestNegativeNumberMaySignalIllegalArgumentExceptionWithSpecificMessage";

  private final Flow.Publisher<T> endless;
  private final Flow.@Nullable Publisher<T> failing;

  private FlowTck(Flow.Publisher<T> endless, Flow.@Nullable Publisher<T> failing) {
    super(new TestEnvironment(PATIENCE_MILLIS, SILENCE_MILLIS, POLL_MILLIS), SILENCE_MILLIS);
    this.endless = endless;
    this.failing = failing;
  }

  /** The tests that fit every such publisher. */
  static Stream<Method> tests() {
    return Stream.of(PublisherVerification.class.getMethods())
        .filter(test -> test.isAnnotationPresent(Test.class))
        .filter(test -> !test.getName().startsWith("untested_"))
        .filter(test -> !NEED_COMPLETION.contains(test.getName()))
        .filter(test -> !test.getName().equals(WORDING))
        .sorted(Comparator.comparing(Method::getName));
  }

  /** Starts the tests side by side, because they mostly wait for signals that must not come. */
  static <T> Stream<DynamicTest> run(
      Stream<Method> tests, Flow.Publisher<T> endless, Flow.@Nullable Publisher<T> failing) {
    ExecutorService threads = Executors.newFixedThreadPool(TESTS_AT_ONCE);
    List<DynamicTest> started =
        tests
            .map(
                test -> {
                  Future<?> result = threads.submit(() -> check(test, endless, failing));
                  return dynamicTest(test.getName(), result::get);
                })
            .toList();
    threads.shutdown();
    assertThat(started).as("tests of the TCK").isNotEmpty();
    return started.stream();
  }

  private static <T> void check(
      Method test, Flow.Publisher<T> endless, Flow.@Nullable Publisher<T> failing) {
    Runnable once = () -> new FlowTck<>(endless, failing).invoke(test);
    if (test.getName().matches(".*spec(309|313).*")) {
      // These rules set no time, but their tests look once, after a fixed time.
      await().atMost(Duration.ofMillis(PATIENCE_MILLIS)).untilAsserted(once::run);
    } else {
      once.run();
    }
  }

  private void invoke(Method test) {
    try {
      test.invoke(this);
    } catch (InvocationTargetException e) {
      throw new AssertionError(test.getName() + ": " + e.getCause(), e.getCause());
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public Flow.Publisher<T> createFlowPublisher(long elements) {
    return endless;
  }

  @Override
  public Flow.@Nullable Publisher<T> createFailedFlowPublisher() {
    return failing;
  }

  @Override
  public long maxElementsFromPublisher() {
    return publisherUnableToSignalOnComplete();
  }
}
