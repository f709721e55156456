package dev.palisade.guards.boot;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs a method of a bean only on the instance of the application that leads an election; on all
 * others, a call returns at once. It fits {@code @Scheduled} methods:
 *
 * <pre>{@code
 * @Scheduled(fixedDelay = 60_000)
 * @FencedLeader("reports")
 * void writeReport() {
 *   client.put("report/today", report(), WriteOptions.fencedBy(FencedLeaders.currentToken()));
 * }
 * }</pre>
 *
 * <p>Give the token to every write. The instance may be paused at any moment, and another one may
 * lead by the time it continues: the store then refuses its writes. If the store refuses the
 * instance as a candidate, because of its roles for example, calls throw an {@link
 * IllegalStateException} that says why.
 *
 * <p>A proxy of the bean guards the method, so <b>a call from the same object is not guarded</b>.
 * The application does not start if it has no client, or if a proxy cannot intercept the method,
 * unless {@code palisade.allow-unguarded} is true. Methods inherit the annotation from interfaces
 * and superclasses.
 */
@Documented
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
public @interface FencedLeader {
  /** The name of the election, which is also the name of its fence: 1 to 256 bytes of UTF-8. */
  String value();

  /**
   * Whether the method's thread is interrupted if the instance loses its leadership while the
   * method runs. An orderly shutdown interrupts nothing: it waits for the method.
   */
  boolean interrupt() default true;
}
