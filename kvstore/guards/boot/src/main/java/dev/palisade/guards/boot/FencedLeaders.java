package dev.palisade.guards.boot;

import dev.palisade.client.AcquireOptions;
import dev.palisade.client.ElectionListener;
import dev.palisade.client.FenceToken;
import dev.palisade.client.Leadership;
import dev.palisade.client.LossReason;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.RefusedException;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.autoproxy.AbstractBeanFactoryAwareAdvisingPostProcessor;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.annotation.AnnotationMatchingPointcut;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Carries out {@link FencedLeader}: joins the elections that the beans name, and runs their methods
 * while this instance leads. Thread-safe.
 */
public final class FencedLeaders extends AbstractBeanFactoryAwareAdvisingPostProcessor
    implements SmartInitializingSingleton, DisposableBean {
  private static final long serialVersionUID = 1L;
  private static final ThreadLocal<@Nullable FenceToken> CURRENT = new ThreadLocal<>();

  private final transient Supplier<PalisadeClient> client;
  private final transient Supplier<AcquireOptions> options;

  /** By election; null until all beans exist. Guarded by itself. */
  private final transient Map<String, Optional<Leadership>> leaderships = new TreeMap<>();

  /** By election: why the store refused this instance. */
  private final transient Map<String, RefusedException> refusals = new ConcurrentHashMap<>();

  FencedLeaders(Supplier<PalisadeClient> client, Supplier<AcquireOptions> options) {
    this.client = client;
    this.options = options;
    advisor =
        new DefaultPointcutAdvisor(
            AnnotationMatchingPointcut.forMethodAnnotation(FencedLeader.class),
            (MethodInterceptor) this::invoke);
  }

  /**
   * The token of the leadership under which the current method runs.
   *
   * @throws IllegalStateException outside a method with {@link FencedLeader}
   */
  public static FenceToken currentToken() {
    FenceToken token = CURRENT.get();
    if (token == null) {
      throw new IllegalStateException("this thread is not running a method with @FencedLeader");
    }
    return token;
  }

  @Override
  public Object postProcessAfterInitialization(Object bean, String beanName) {
    ReflectionUtils.doWithMethods(bean.getClass(), this::note);
    return super.postProcessAfterInitialization(bean, beanName);
  }

  private void note(Method method) {
    FencedLeader leader = AnnotatedElementUtils.findMergedAnnotation(method, FencedLeader.class);
    if (leader == null) {
      return;
    }
    if (method.getReturnType().isPrimitive() && method.getReturnType() != void.class) {
      throw new IllegalStateException(
          "@FencedLeader on " + method + ": a method that is skipped cannot return a primitive");
    }
    synchronized (leaderships) {
      leaderships.putIfAbsent(leader.value(), Optional.empty());
    }
  }

  @Override
  public void afterSingletonsInstantiated() {
    synchronized (leaderships) {
      leaderships.replaceAll((election, none) -> Optional.of(join(election)));
    }
  }

  private Leadership join(String election) {
    return client.get().elections().join(election, options.get(), new Refusals(election));
  }

  /** Does not start or stop work: each call asks whether this instance leads. */
  private final class Refusals implements ElectionListener {
    private final String election;

    Refusals(String election) {
      this.election = election;
    }

    @Override
    public void onElected(FenceToken token) {}

    @Override
    public void onRevoked(LossReason reason) {}

    @Override
    public void onRefused(RefusedException refusal) {
      refusals.put(election, refusal);
    }
  }

  /** Fails a call if this instance cannot lead, and joins again: its roles may have changed. */
  private void requireNoRefusal(String election) {
    RefusedException refusal = refusals.remove(election);
    if (refusal != null) {
      synchronized (leaderships) {
        leaderships.computeIfPresent(election, (name, refused) -> Optional.of(join(name)));
      }
      throw new IllegalStateException(
          "this instance cannot lead in '" + election + "': " + refusal.getMessage(), refusal);
    }
  }

  private @Nullable Object invoke(MethodInvocation invocation) throws Throwable {
    FencedLeader leader =
        Objects.requireNonNull(
            AnnotatedElementUtils.findMergedAnnotation(invocation.getMethod(), FencedLeader.class));
    requireNoRefusal(leader.value());
    Optional<FenceToken> token;
    synchronized (leaderships) {
      token = leaderships.getOrDefault(leader.value(), Optional.empty()).flatMap(Leadership::token);
    }
    if (token.isEmpty()) {
      return null;
    }
    FenceToken outer = CURRENT.get();
    CURRENT.set(token.get());
    try {
      return invocation.proceed();
    } finally {
      if (outer == null) {
        CURRENT.remove();
      } else {
        CURRENT.set(outer);
      }
    }
  }

  @Override
  public void destroy() {
    synchronized (leaderships) {
      leaderships.values().forEach(each -> each.ifPresent(Leadership::close));
      leaderships.clear();
    }
  }
}
