package dev.palisade.guards.boot;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.core.KotlinDetector;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * The methods of one class that have {@link FencedLeader}, their own or an inherited one, and
 * whether a proxy can guard them. Immutable.
 */
final class LeaderMethods {
  private static final int LONGEST_NAME_BYTES = 256;
  private static final String CALLBACK =
      "Spring calls init and destroy methods without the proxy; do the work in a"
          + " scheduled method or an event listener";
  private static final List<String> CALLBACK_ANNOTATIONS =
      List.of("jakarta.annotation.PostConstruct", "jakarta.annotation.PreDestroy");

  private final Class<?> type;
  private final UnguardedMethods unguarded;

  /** By the method that a call on an object of the class runs. */
  private final Map<Method, FencedLeader> marks = new HashMap<>();

  LeaderMethods(Class<?> type, UnguardedMethods unguarded) {
    this.unguarded = unguarded;
    this.type = type;
    if (AnnotationUtils.isCandidateClass(type, FencedLeader.class)) {
      ReflectionUtils.doWithMethods(type, this::note);
      // A superclass may implement the method of an interface that only its subclass names.
      ClassUtils.getAllInterfacesForClassAsSet(type)
          .forEach(each -> ReflectionUtils.doWithMethods(each, this::note));
    }
  }

  private void note(Method declared) {
    FencedLeader found = AnnotatedElementUtils.findMergedAnnotation(declared, FencedLeader.class);
    if (found != null) {
      Method running = AopUtils.getMostSpecificMethod(declared, type);
      FencedLeader own = AnnotatedElementUtils.findMergedAnnotation(running, FencedLeader.class);
      marks.putIfAbsent(running, own == null ? found : own);
    }
  }

  boolean isEmpty() {
    return marks.isEmpty();
  }

  Collection<String> elections() {
    return marks.values().stream().map(FencedLeader::value).toList();
  }

  /** The annotation that counts for a call of this method; null if there is none. */
  @Nullable FencedLeader markOf(Method called) {
    return isEmpty() ? null : marks.get(AopUtils.getMostSpecificMethod(called, type));
  }

  /**
   * Refuses what no proxy can guard.
   *
   * @param callbacks the names of the bean's init and destroy methods, with Spring's mark if it
   *     infers the latter
   */
  void requireGuardable(Set<String> callbacks) {
    // First, because Kotlin adds a static twin to a suspend function.
    marks.keySet().forEach(this::requireEager);
    marks.forEach(
        (method, mark) -> {
          int nameBytes = mark.value().getBytes(StandardCharsets.UTF_8).length;
          if (nameBytes < 1 || nameBytes > LONGEST_NAME_BYTES) {
            throw refusal(
                method, "the election's name has " + nameBytes + " bytes; use 1 to 256 bytes");
          }
          if (method.getReturnType().isPrimitive() && method.getReturnType() != void.class) {
            throw refusal(method, "a method that is skipped cannot return a primitive");
          }
          if (Modifier.isPrivate(method.getModifiers())) {
            reportUnguarded(
                method,
                "a proxy cannot intercept a private method; make it public, or remove the annotation if only guarded methods call it");
          }
          if (Modifier.isStatic(method.getModifiers())) {
            reportUnguarded(method, "a proxy cannot intercept a static method; remove 'static'");
          }
          if (isCallback(method, callbacks)) {
            reportUnguarded(method, CALLBACK);
          }
        });
  }

  /** The guard sees only the call, so the work must have begun when that returns. */
  private void requireEager(Method method) {
    if (KotlinDetector.isSuspendingFunction(method)) {
      throw refusal(
          method,
          "a suspend function goes on outside its guard; remove 'suspend', and use runBlocking");
    }
    Class<?> result = method.getReturnType();
    boolean isPublisher =
        Flow.Publisher.class.isAssignableFrom(result)
            || ReactiveAdapterRegistry.getSharedInstance().getAdapter(result) != null;
    if (isPublisher && !CompletionStage.class.isAssignableFrom(result)) {
      throw refusal(
          method,
          "the work of a "
              + result.getSimpleName()
              + " runs when somebody subscribes, outside its guard; wait for it in the method, or"
              + " return a CompletableFuture");
    }
  }

  private boolean isCallback(Method method, Set<String> callbacks) {
    String name = method.getName();
    return method.getParameterCount() == 0
        && (callbacks.contains(name)
            || (InitializingBean.class.isAssignableFrom(type) && name.equals("afterPropertiesSet"))
            || (DisposableBean.class.isAssignableFrom(type) && name.equals("destroy"))
            || (AutoCloseable.class.isAssignableFrom(type)
                && name.equals("close")
                && callbacks.contains(AbstractBeanDefinition.INFER_METHOD))
            || CALLBACK_ANNOTATIONS.stream()
                .anyMatch(
                    MergedAnnotations.from(method, SearchStrategy.TYPE_HIERARCHY)::isPresent));
  }

  /** Whether Spring makes a proxy of the interfaces for this class, whatever its settings say. */
  boolean hasOnlyInterfaces() {
    return type.isInterface() || Proxy.isProxyClass(type) || ClassUtils.isLambdaClass(type);
  }

  /** Whether a proxy of the interfaces of the class has all these methods. */
  boolean areInInterfaces() {
    List<Class<?>> interfaces = List.copyOf(ClassUtils.getAllInterfacesForClassAsSet(type));
    return marks.keySet().stream().allMatch(method -> isIn(interfaces, method));
  }

  /** Refuses what a proxy of these interfaces does not have. */
  void requireIn(List<Class<?>> interfaces) {
    for (Method method : marks.keySet()) {
      if (!isIn(interfaces, method)) {
        reportUnguarded(
            method,
            "the bean's proxy has only the methods of its interfaces; declare the method in one"
                + " of them, or set spring.aop.proxy-target-class=true");
      }
    }
  }

  private boolean isIn(List<Class<?>> interfaces, Method method) {
    return interfaces.stream()
        .flatMap(each -> Stream.of(each.getMethods()))
        .anyMatch(each -> AopUtils.getMostSpecificMethod(each, type).equals(method));
  }

  /** Refuses what a subclass cannot override. */
  void requireOverridableIn(Class<?> subclass) {
    for (Method method : marks.keySet()) {
      if (Modifier.isFinal(type.getModifiers())) {
        reportUnguarded(
            method, "a proxy cannot extend a final class; remove 'final' from the class");
      }
      if (Modifier.isFinal(method.getModifiers())) {
        reportUnguarded(method, "a proxy cannot intercept a final method; remove 'final'");
      }
      Class<?> owner = method.getDeclaringClass();
      boolean isSamePackage =
          owner.getPackageName().equals(subclass.getPackageName())
              && Objects.equals(owner.getClassLoader(), subclass.getClassLoader());
      if ((method.getModifiers() & (Modifier.PUBLIC | Modifier.PROTECTED)) == 0 && !isSamePackage) {
        reportUnguarded(
            method,
            "a proxy cannot intercept a package-private method of another package or class"
                + " loader; make it public");
      }
    }
  }

  /** Reports a cause that concerns all these methods. */
  void reportUnguarded(String why) {
    marks.keySet().forEach(method -> reportUnguarded(method, why));
  }

  private void reportUnguarded(Method method, String why) {
    unguarded.report(describe(method, why));
  }

  private IllegalStateException refusal(Method method, String why) {
    return new IllegalStateException(describe(method, why));
  }

  private String describe(Method method, String why) {
    return "@FencedLeader on " + type.getName() + "." + method.getName() + ": " + why;
  }
}
