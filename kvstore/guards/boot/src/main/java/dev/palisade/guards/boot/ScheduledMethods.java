package dev.palisade.guards.boot;

import dev.palisade.recipes.jobs.JobHandler;
import dev.palisade.recipes.jobs.JobOptions;
import dev.palisade.recipes.jobs.JobRun;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.time.DateTimeException;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.springframework.aop.framework.autoproxy.AutoProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.BeansException;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.util.ReflectionUtils;

/** Finds the methods with {@link FencedSchedule}, and refuses those that cannot be jobs. */
final class ScheduledMethods {
  /** A method, ready to be scheduled. */
  record Job(JobOptions options, JobHandler handler) {}

  private final ConfigurableListableBeanFactory beans;
  private final PalisadeProperties properties;
  private final Map<String, Job> jobs = new TreeMap<>();

  private ScheduledMethods(ConfigurableListableBeanFactory beans, PalisadeProperties properties) {
    this.beans = beans;
    this.properties = properties;
  }

  /** By the names of the jobs. It creates the lazy beans among them. */
  static Map<String, Job> in(ConfigurableListableBeanFactory beans, PalisadeProperties properties) {
    ScheduledMethods found = new ScheduledMethods(beans, properties);
    for (String bean : beans.getBeanNamesForType(Object.class, true, false)) {
      found.marksOf(bean).forEach((method, mark) -> found.add(bean, method, mark));
    }
    return found.jobs;
  }

  private Map<Method, FencedSchedule> marksOf(String bean) {
    try {
      Class<?> type = AutoProxyUtils.determineTargetClass(beans, bean);
      if (type == null || !AnnotationUtils.isCandidateClass(type, FencedSchedule.class)) {
        return Map.of();
      }
      return MethodIntrospector.selectMethods(
          type,
          (MethodIntrospector.MetadataLookup<FencedSchedule>)
              method -> AnnotatedElementUtils.findMergedAnnotation(method, FencedSchedule.class));
    } catch (BeansException | IllegalStateException classIsMissing) {
      return Map.of(); // Spring cannot create such a bean either.
    }
  }

  private void add(String bean, Method method, FencedSchedule mark) {
    try {
      check(bean, method);
      String name = resolve(mark.name());
      if (!resolve(mark.cron()).equals(Scheduled.CRON_DISABLED)
          && jobs.put(name, new Job(optionsOf(mark), handlerOf(bean, method))) != null) {
        throw new IllegalArgumentException(
            "another method has the name '" + name + "' too; give each job its own");
      }
    } catch (IllegalArgumentException | IllegalStateException | DateTimeException e) {
      throw new IllegalStateException(
          "cannot schedule %s.%s: %s"
              .formatted(method.getDeclaringClass().getName(), method.getName(), e.getMessage()),
          e);
    }
  }

  private void check(String bean, Method method) {
    List<Class<?>> parameters = List.of(method.getParameterTypes());
    if (method.getReturnType() != void.class
        || !(parameters.isEmpty() || parameters.equals(List.of(JobRun.class)))) {
      throw new IllegalArgumentException("it must return void, and take a JobRun or nothing");
    }
    if (AnnotatedElementUtils.hasAnnotation(method, Async.class)
        || AnnotatedElementUtils.hasAnnotation(method.getDeclaringClass(), Async.class)
        || AnnotatedElementUtils.hasAnnotation(method, FencedLeader.class)) {
      throw new IllegalArgumentException(
          "with @Async or @FencedLeader, a time could count as done without its work; remove that");
    }
    if (!beans.isSingleton(bean)) {
      throw new IllegalArgumentException("bean '" + bean + "' must be a singleton");
    }
  }

  private JobOptions optionsOf(FencedSchedule mark) {
    JobOptions options =
        JobOptions.cron(resolve(mark.cron()))
            .zone(ZoneId.of(resolve(mark.zone())))
            .ttl(properties.lockTtl());
    if (properties.instance() != null) {
      options = options.worker(properties.instance());
    }
    String catchUp = resolve(mark.catchUp());
    return catchUp.isEmpty() ? options : options.catchUp(DurationStyle.detectAndParse(catchUp));
  }

  /** It calls the proxy, so that annotations such as {@code @Transactional} apply. */
  private JobHandler handlerOf(String name, Method marked) {
    Object bean = beans.getBean(name);
    Method method = AopUtils.selectInvocableMethod(marked, bean.getClass());
    ReflectionUtils.makeAccessible(method);
    return run -> {
      try {
        method.invoke(bean, method.getParameterCount() == 0 ? new Object[0] : new Object[] {run});
      } catch (InvocationTargetException e) {
        ReflectionUtils.rethrowException(e.getTargetException());
      }
    };
  }

  private String resolve(String text) {
    return Objects.requireNonNullElse(beans.resolveEmbeddedValue(text), text);
  }
}
