package dev.palisade.guards.boot;

import dev.palisade.client.AcquireOptions;
import dev.palisade.client.FenceToken;
import dev.palisade.client.PalisadeClient;
import java.lang.reflect.Method;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopConfigException;
import org.springframework.aop.framework.AopInfrastructureBean;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.framework.autoproxy.AbstractBeanFactoryAwareAdvisingPostProcessor;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.StaticMethodMatcherPointcut;
import org.springframework.beans.BeansException;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.context.SmartLifecycle;
import org.springframework.util.ClassUtils;

/**
 * Carries out {@link FencedLeader}: joins the elections that the beans name, and runs their methods
 * while this instance leads. Refuses a bean whose methods it cannot guard. Thread-safe.
 */
public final class FencedLeaders extends AbstractBeanFactoryAwareAdvisingPostProcessor
    implements SmartInitializingSingleton, SmartLifecycle, DisposableBean {
  private static final long serialVersionUID = 1L;
  private static final ThreadLocal<@Nullable Current> CURRENT = new ThreadLocal<>();

  /** The bean of a test that replaces beans with mocks, which no post-processor sees. */
  private static final String MOCKS =
      "org.springframework.test.context.bean.override.internalBeanOverrideRegistry";

  /** The innermost guarded call of a thread. */
  private record Current(FenceToken token, RunningCalls.Call call) {}

  private enum Phase {
    STARTING,
    RUNNING,
    STOPPED,
    CLOSED
  }

  private final transient ObjectProvider<PalisadeClient> clients;
  private final transient Supplier<AcquireOptions> options;
  private final transient UnguardedMethods unguarded;
  private final transient Map<Class<?>, LeaderMethods> byClass = new ConcurrentHashMap<>();

  /** The names of the beans that got a proxy. */
  private final transient Set<String> guarded = ConcurrentHashMap.newKeySet();

  private final transient RunningCalls running = new RunningCalls();

  /** By election. Changes of it, and the two fields below, are guarded by this. */
  private final transient Map<String, Candidate> candidates = new ConcurrentHashMap<>();

  private final transient Set<LeaderMethods> joinAtStart = new LinkedHashSet<>();
  private Phase phase = Phase.STARTING;

  FencedLeaders(
      ObjectProvider<PalisadeClient> clients,
      Supplier<AcquireOptions> options,
      UnguardedMethods unguarded) {
    this.unguarded = unguarded;
    this.clients = clients;
    this.options = options;
    advisor = new DefaultPointcutAdvisor(new Marked(), (MethodInterceptor) this::invoke);
    // After Spring's own proxies, and before the post-processors that keep a bean to call it
    // later, such as those for listeners of messages: they must get the proxy.
    setOrder(HIGHEST_PRECEDENCE + 1);
  }

  /**
   * The token of the leadership under which the current method runs.
   *
   * @throws IllegalStateException outside a method with {@link FencedLeader}
   */
  public static FenceToken currentToken() {
    Current current = CURRENT.get();
    if (current == null) {
      throw new IllegalStateException(
          "this thread is not running a method with @FencedLeader, or the method was called from"
              + " its own object; call it from another bean");
    }
    return current.token();
  }

  private final class Marked extends StaticMethodMatcherPointcut {
    @Override
    public boolean matches(Method method, @Nullable Class<?> targetClass) {
      return markOf(method, targetClass) != null;
    }
  }

  private @Nullable FencedLeader markOf(Method method, @Nullable Class<?> targetClass) {
    return methodsOf(targetClass == null ? method.getDeclaringClass() : targetClass).markOf(method);
  }

  private LeaderMethods methodsOf(Class<?> type) {
    return byClass.computeIfAbsent(
        ClassUtils.getUserClass(type), each -> new LeaderMethods(each, unguarded));
  }

  @Override
  public Object postProcessBeforeInitialization(Object bean, String beanName) {
    methodsOf(bean.getClass()).requireGuardable(callbacksOf(beanName));
    return bean;
  }

  @Override
  public Object postProcessAfterInitialization(Object bean, String beanName) {
    Class<?> type = AopProxyUtils.ultimateTargetClass(bean);
    LeaderMethods methods = methodsOf(type);
    // A scoped proxy passes calls on to another bean, which is guarded.
    if (methods.isEmpty() || bean instanceof AopInfrastructureBean) {
      return bean;
    }
    if (bean instanceof Advised) {
      methods.requireGuardable(callbacksOf(beanName));
    } else {
      requireProxyable(type, beanName);
    }
    Object proxy;
    try {
      proxy = super.postProcessAfterInitialization(bean, beanName);
    } catch (AopConfigException noProxy) {
      methods.reportUnguarded("Spring cannot create a proxy: " + noProxy.getMessage());
      return bean;
    }
    if (!(proxy instanceof Advised advised)
        || advised.indexOf(Objects.requireNonNull(advisor)) < 0) {
      methods.reportUnguarded(
          "bean '" + beanName + "' is behind a proxy that hides it; declare it as a plain bean");
      return proxy;
    }
    if (AopUtils.isJdkDynamicProxy(proxy)) {
      methods.requireIn(List.of(proxy.getClass().getInterfaces()));
    } else {
      methods.requireOverridableIn(proxy.getClass());
    }
    guarded.add(beanName);
    joinOnceStarted(methods);
    return proxy;
  }

  /** What can be told before the bean and its proxy exist. */
  private void requireProxyable(Class<?> type, String beanName) {
    LeaderMethods methods = methodsOf(type);
    methods.requireGuardable(callbacksOf(beanName));
    if (!methods.hasOnlyInterfaces() && (isProxyTargetClass() || !methods.areInInterfaces())) {
      methods.requireOverridableIn(type);
    }
  }

  private Set<String> callbacksOf(String beanName) {
    Set<String> names = new HashSet<>();
    String[] destroy = null;
    if (beanFactory != null && beanFactory.containsBeanDefinition(beanName)) {
      BeanDefinition definition = beanFactory.getBeanDefinition(beanName);
      Stream.ofNullable(definition.getInitMethodName()).forEach(names::add);
      if (definition instanceof AbstractBeanDefinition withAllNames) {
        destroy = withAllNames.getDestroyMethodNames();
      }
    }
    names.addAll(destroy == null ? List.of(AbstractBeanDefinition.INFER_METHOD) : List.of(destroy));
    return names;
  }

  @Override
  public void afterSingletonsInstantiated() {
    ConfigurableListableBeanFactory beans = Objects.requireNonNull(beanFactory);
    for (String name : beans.getBeanNamesForType(Object.class, true, false)) {
      if (!guarded.contains(name)) {
        checkUnseen(beans, name);
      }
    }
    joinAll();
  }

  private void joinAll() {
    List<LeaderMethods> waiting;
    synchronized (this) {
      phase = Phase.RUNNING;
      waiting = List.copyOf(joinAtStart);
    }
    waiting.forEach(this::joinOnceStarted);
  }

  /** A bean that has no proxy: it is yet to be created, or was created without this processor. */
  private void checkUnseen(ConfigurableListableBeanFactory beans, String name) {
    Object existing = beans.getSingleton(name);
    Class<?> type;
    LeaderMethods methods;
    try {
      type =
          existing == null
              ? beans.getType(name, false)
              : AopProxyUtils.ultimateTargetClass(existing);
      if (type == null) {
        return;
      }
      methods = methodsOf(type);
    } catch (BeansException | IllegalStateException classIsMissing) {
      return; // Spring cannot create such a bean either.
    }
    if (methods.isEmpty()) {
      return;
    }
    if (existing == null) {
      requireProxyable(ClassUtils.getUserClass(type), name);
      clientFor(methods);
    } else if (!beans.containsBean(MOCKS)) {
      methods.reportUnguarded(
          "bean '"
              + name
              + "' has no proxy, because it was registered as a finished object or a"
              + " post-processor depends on it; let Spring create it, and inject it lazily there");
    }
  }

  private @Nullable PalisadeClient clientFor(LeaderMethods methods) {
    PalisadeClient client = clients.getIfAvailable();
    if (client == null) {
      methods.reportUnguarded(
          "there is no client to elect a leader with; set palisade.endpoints, or declare a"
              + " PalisadeClient bean");
    }
    return client;
  }

  /** An instance must not lead before it has a bean that does the work. */
  private void joinOnceStarted(LeaderMethods methods) {
    synchronized (this) {
      joinAtStart.add(methods);
      if (phase != Phase.RUNNING || candidates.keySet().containsAll(methods.elections())) {
        return;
      }
    }
    // Outside the lock: these may create beans.
    PalisadeClient client = clientFor(methods);
    if (client == null) {
      return;
    }
    AcquireOptions campaign = options.get();
    synchronized (this) {
      for (String election : methods.elections()) {
        if (phase == Phase.RUNNING && !candidates.containsKey(election)) {
          Candidate candidate = new Candidate(client, election, campaign, running);
          candidate.join();
          candidates.put(election, candidate);
        }
      }
    }
  }

  private @Nullable Object invoke(MethodInvocation invocation) throws Throwable {
    Object target = invocation.getThis();
    FencedLeader mark =
        Objects.requireNonNull(
            markOf(invocation.getMethod(), target == null ? null : target.getClass()));
    Candidate candidate = candidates.get(mark.value());
    if (candidate == null) {
      return unguarded.areAllowed() && !hasClient() ? invocation.proceed() : null;
    }
    candidate.awaitFirstResult();
    Current outer = CURRENT.get();
    // Before it asks for the token, so that no loss falls between the two.
    RunningCalls.Call call = running.begin(mark, outer == null ? null : outer.call());
    if (call == null) {
      return null;
    }
    Object result = null;
    try {
      Optional<FenceToken> token = candidate.token();
      if (token.isPresent()) {
        CURRENT.set(new Current(token.get(), call));
        result = invocation.proceed();
      }
      return result;
    } finally {
      if (outer == null) {
        CURRENT.remove();
      } else {
        CURRENT.set(outer);
      }
      call.returned(result);
    }
  }

  /** Does not create the client: calls also come while the application starts or stops. */
  private boolean hasClient() {
    ConfigurableListableBeanFactory beans = Objects.requireNonNull(beanFactory);
    return BeanFactoryUtils.beanNamesForTypeIncludingAncestors(beans, PalisadeClient.class).length
        > 0;
  }

  /** It stops last, after everything that could call a guarded method. */
  @Override
  public int getPhase() {
    return Integer.MIN_VALUE;
  }

  @Override
  public synchronized boolean isRunning() {
    return phase == Phase.RUNNING;
  }

  /** Joins the elections again after a stop. */
  @Override
  public void start() {
    synchronized (this) {
      if (phase != Phase.STOPPED) {
        return;
      }
      phase = Phase.STARTING;
    }
    candidates.values().forEach(Candidate::leave);
    candidates.clear();
    running.reopen();
    joinAll();
  }

  /** Leaves the elections once the guarded methods have ended. Spring limits the wait. */
  @Override
  public void stop(Runnable stopped) {
    List<Candidate> leaving;
    synchronized (this) {
      phase = phase == Phase.CLOSED ? phase : Phase.STOPPED;
      leaving = List.copyOf(candidates.values());
    }
    var unused =
        running
            .drain()
            .thenRun(() -> leaving.forEach(Candidate::leave))
            .whenComplete((left, failure) -> stopped.run());
  }

  @Override
  public void stop() {
    stop(() -> {});
  }

  @Override
  public void destroy() {
    synchronized (this) {
      phase = Phase.CLOSED;
    }
    candidates.values().forEach(Candidate::leave);
  }
}
