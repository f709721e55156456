package dev.palisade.compatibility.libraries;

import java.util.Map;
import java.util.TreeMap;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.env.MapPropertySource;

/** Starts applications with Spring Boot's auto-configuration, and leaves the logging as it is. */
public final class Applications {
  private Applications() {}

  @EnableAutoConfiguration
  static class Boot {}

  /** An application with one class of beans; the caller closes it. */
  public static ConfigurableApplicationContext start(
      Class<?> beans, Map<String, Object> properties) {
    AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
    Map<String, Object> all = new TreeMap<>(properties);
    all.put("palisade.timeout", Node.PATIENCE.toString());
    // If a busy machine drops the release at the end, the next case must not wait too long.
    all.put("palisade.lock-ttl", Node.PATIENCE.dividedBy(3).toString());
    context.getEnvironment().getPropertySources().addFirst(new MapPropertySource("program", all));
    context.register(beans, Boot.class);
    context.refresh();
    return context;
  }
}
