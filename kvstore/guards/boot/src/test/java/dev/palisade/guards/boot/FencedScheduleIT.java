package dev.palisade.guards.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.palisade.client.PalisadeClient;
import dev.palisade.recipes.jobs.JobRecord;
import dev.palisade.recipes.jobs.JobRun;
import dev.palisade.recipes.jobs.Jobs;
import dev.palisade.test.Palisade;
import dev.palisade.test.TestCluster;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.scheduling.annotation.Async;

@Palisade(nodes = 1)
@Timeout(300)
@Tag("long")
class FencedScheduleIT {
  private static final ApplicationContextRunner WITHOUT_CLIENT =
      new ApplicationContextRunner()
          .withConfiguration(AutoConfigurations.of(PalisadeAutoConfiguration.class));

  static class Reports {
    @FencedSchedule(name = "report", cron = "${report.cron:0 6 * * *}", zone = "Europe/Berlin")
    void writeReport(JobRun run) {
      run.put("reports/" + run.due(), report());
    }

    private static String report() {
      return "42 rows";
    }
  }

  static class Asynchronous {
    @Async
    @FencedSchedule(name = "a", cron = "@daily")
    void work() {}
  }

  @Test
  void theNextInstanceGoesOnWhereTheFirstStopped(TestCluster cluster, PalisadeClient client) {
    for (String instance : List.of("first", "second")) {
      WITHOUT_CLIENT
          .withPropertyValues(
              "palisade.endpoints=" + cluster.endpoints().get(0),
              "palisade.instance=" + instance,
              "report.cron=* * * * * *")
          .withBean("reports", Reports.class, Reports::new, bean -> bean.setLazyInit(true))
          .run(
              context -> {
                SimpleMeterRegistry meters = new SimpleMeterRegistry();
                context
                    .getBeansOfType(MeterBinder.class)
                    .values()
                    .forEach(each -> each.bindTo(meters));
                await()
                    .atMost(Duration.ofMinutes(2))
                    .until(() -> meters.get("palisade.jobs.done").functionCounter().count() > 0);
              });
    }

    List<JobRecord> records = Jobs.history(client, "report");
    assertThat(records).map(JobRecord::worker).startsWith("first").endsWith("second");
    for (int i = 0; i < records.size(); i++) {
      assertThat(records.get(i).due()).isEqualTo(records.get(0).due().plusSeconds(i));
      assertThat(client.get("reports/" + records.get(i).due()).text()).contains("42 rows");
    }
  }

  @Test
  void anApplicationWhoseJobCannotRunDoesNotStart() {
    ApplicationContextRunner reports = WITHOUT_CLIENT.withBean(Reports.class);
    assertRefused(reports, "the jobs [report] cannot run without a client");
    assertRefused(reports.withPropertyValues("report.cron=6"), "writeReport: invalid schedule '6'");
    assertRefused(reports.withBean("twin", Reports.class), "another method has the name 'report'");
    assertRefused(WITHOUT_CLIENT.withBean(Asynchronous.class), "with @Async");
    assertRefused(
        WITHOUT_CLIENT.withBean(
            Reports.class, Reports::new, bean -> bean.setScope(BeanDefinition.SCOPE_PROTOTYPE)),
        "must be a singleton");
    for (String property : List.of("report.cron=-", "palisade.allow-unguarded=true")) {
      reports.withPropertyValues(property).run(context -> assertThat(context).hasNotFailed());
    }
  }

  private static void assertRefused(ApplicationContextRunner application, String words) {
    application.run(context -> assertThat(context).getFailure().hasStackTraceContaining(words));
  }
}
