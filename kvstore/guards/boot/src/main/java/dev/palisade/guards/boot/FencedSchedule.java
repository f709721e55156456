package dev.palisade.guards.boot;

import dev.palisade.recipes.jobs.JobRun;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs a method of a singleton bean at each due time, on one instance of the application, and
 * records that time once. If the instance dies, another one runs it again.
 *
 * <p>The method returns {@code void}, and takes a {@link JobRun} or nothing. The texts may have
 * placeholders such as <code>${report.cron}</code>.
 */
@Documented
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
public @interface FencedSchedule {
  /** The name of the job: 1 to 200 bytes without a slash. */
  String name();

  /** Five fields as in a crontab, or six as for {@code @Scheduled}. "-" switches the job off. */
  String cron();

  /** The time zone of {@link #cron}. */
  String zone() default "UTC";

  /** How late a time may still begin, such as "1h"; empty for the default of 10 minutes. */
  String catchUp() default "";
}
