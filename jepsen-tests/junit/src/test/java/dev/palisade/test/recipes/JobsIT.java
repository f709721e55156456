package dev.palisade.test.recipes;

import static dev.palisade.test.recipes.Patience.LONG;
import static dev.palisade.test.recipes.Patience.eventually;
import static dev.palisade.test.recipes.Patience.meter;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.client.KeyRange;
import dev.palisade.client.KeyValue;
import dev.palisade.client.PalisadeClient;
import dev.palisade.recipes.jobs.JobHandler;
import dev.palisade.recipes.jobs.JobMetrics;
import dev.palisade.recipes.jobs.JobOptions;
import dev.palisade.recipes.jobs.JobRecord;
import dev.palisade.recipes.jobs.JobRecord.Outcome;
import dev.palisade.recipes.jobs.Jobs;
import dev.palisade.recipes.jobs.ScheduledJob;
import dev.palisade.test.ClientLink;
import dev.palisade.test.Palisade;
import dev.palisade.test.TestCluster;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Palisade(nodes = 1)
@Timeout(300)
class JobsIT {
  private static final JobOptions EACH_SECOND = JobOptions.cron("* * * * * *").ttl(ofSeconds(60));

  private final TestCluster cluster;
  private final PalisadeClient client;
  private final List<ScheduledJob> workers = new ArrayList<>();

  JobsIT(TestCluster cluster) {
    this.cluster = cluster;
    client = cluster.newClient(settings -> settings.timeout(LONG));
  }

  @AfterEach
  void closeTheWorkers() {
    workers.forEach(ScheduledJob::close);
  }

  @Test
  void aTimeWhoseWorkerIsCutOffRunsAgainAndIsRecordedWithItsWrites() {
    ClientLink link = cluster.newLink();
    CompletableFuture<Instant> begun = new CompletableFuture<>();
    JobHandler endless =
        run -> {
          run.put("by-a", "");
          begun.complete(run.due());
          Thread.sleep(LONG.toMillis());
        };
    JobOptions ofA = EACH_SECOND.worker("a").ttl(ofSeconds(5));
    workers.add(Jobs.schedule(cluster.newClient(link::connect), "j", ofA, endless));
    Instant due = begun.join();
    schedule(EACH_SECOND.worker("b"), run -> run.put("by-b/" + run.due(), ""));

    link.cut();

    List<JobRecord> records = awaitRecords(7);
    cluster.heal();
    assertThat(records.get(0))
        .extracting(JobRecord::due, JobRecord::worker, JobRecord::attempt)
        .containsExactly(due, "b", 2);
    for (int i = 0; i < records.size(); i++) {
      assertThat(records.get(i).due()).isEqualTo(due.plusSeconds(i));
      assertThat(pair("jobs/j/runs/" + due.plusSeconds(i)))
          .returns(1L, KeyValue::version)
          .returns(pair("by-b/" + due.plusSeconds(i)).modRevision(), KeyValue::modRevision);
    }
    assertThat(client.get("by-a").kv()).isEmpty();
  }

  @Test
  @Tag("long")
  void aRunThatThrowsOrWhoseWritesAreRefusedIsRecordedAsFailed() {
    client.fences().grant("other", "");
    client.fences().protect("guarded/", "other");
    AtomicInteger runs = new AtomicInteger();
    ScheduledJob job =
        schedule(
            EACH_SECOND,
            run -> {
              run.put("effects/" + runs.incrementAndGet(), "");
              if (runs.get() == 1) {
                throw new AssertionError("no data");
              } else if (runs.get() == 2) {
                run.put("guarded/key", "");
              }
            });

    List<JobRecord> records = awaitRecords(3);

    assertThat(records)
        .map(JobRecord::outcome)
        .startsWith(Outcome.FAILED, Outcome.FAILED, Outcome.DONE);
    assertThat(records.get(0).error()).contains("no data");
    assertThat(records.get(1).error()).contains("guarded/");
    assertThat(client.range(KeyRange.between("effects/1", "effects/3")).kvs())
        .noneMatch(pair -> pair.key().asText().length() == "effects/1".length());
    assertThat(meter(new JobMetrics(job), "palisade.jobs.failed")).isEqualTo(2);
  }

  @Test
  @Tag("long")
  void afterALongOutageTheRecentTimesRunAndTheOthersAreRecordedAsSkipped() {
    Instant last = Instant.now().minus(Duration.ofDays(30)).truncatedTo(ChronoUnit.SECONDS);
    putState("* * * * * *", last);

    schedule(EACH_SECOND.catchUp(ofSeconds(30)), run -> {});

    eventually().until(() -> history().stream().anyMatch(each -> each.outcome() == Outcome.DONE));
    Instant next = last.plusSeconds(1);
    for (JobRecord record : history()) {
      assertThat(record.due()).isEqualTo(next);
      next = record.before() == null ? next.plusSeconds(1) : record.before();
      if (record.outcome() == Outcome.DONE) {
        assertThat(Duration.between(record.due(), record.started()))
            .isLessThanOrEqualTo(ofSeconds(30));
      }
    }
    assertThat(history().get(0).outcome()).isEqualTo(Outcome.SKIPPED);
  }

  @Test
  @Tag("long")
  void aNewScheduleBeginsNowAndSkipsWhatTheOldOneLeftOverdue() {
    Instant start = Instant.now();
    Instant midnight = start.truncatedTo(ChronoUnit.DAYS);
    putState("0 0 * * *", midnight.minusSeconds(1));

    schedule(EACH_SECOND, run -> {});

    List<JobRecord> records = awaitRecords(2);
    assertThat(records.get(0))
        .returns(midnight, JobRecord::due)
        .returns(Outcome.SKIPPED, JobRecord::outcome);
    assertThat(records.get(1).due()).isAfter(start).isEqualTo(records.get(0).before());
  }

  @Test
  @Tag("long")
  void aClockThatIsAheadRecordsNoFutureTime() {
    putState("* * * * * *", Instant.now());

    schedule(EACH_SECOND.clock(Clock.offset(Clock.systemUTC(), Duration.ofDays(1))), run -> {});

    assertThat(awaitRecords(2))
        .allSatisfy(
            record ->
                assertThat(record.due())
                    .isBeforeOrEqualTo(pair("jobs/j/runs/" + record.due()).hlc().instant()))
        .allMatch(record -> record.outcome() == Outcome.DONE);
  }

  @Test
  @Tag("long")
  void oldRecordsGoAwayAndClosingWaitsForTheRun() {
    putState("* * * * * *", Instant.now().minusSeconds(10));
    AtomicInteger runs = new AtomicInteger();
    ScheduledJob job =
        schedule(
            EACH_SECOND.keep(3),
            run -> {
              run.put("runs", "a later put wins");
              run.put("runs", "" + runs.incrementAndGet());
            });
    eventually().until(() -> runs.get() >= 8);

    job.close();

    assertThat(history()).hasSize(3);
    assertThat(client.get("runs").text()).contains("" + runs.get());
    assertThat(client.fences().state("jobs/j").state().orElseThrow().released()).isTrue();
  }

  private void putState(String cron, Instant through) {
    client.put(
        "jobs/j/state",
        "{\"version\":1,\"cron\":\"%s\",\"zone\":\"UTC\",\"through\":\"%s\"}"
            .formatted(cron, through));
  }

  private ScheduledJob schedule(JobOptions options, JobHandler handler) {
    ScheduledJob job = Jobs.schedule(client, "j", options, handler);
    workers.add(job);
    return job;
  }

  private List<JobRecord> awaitRecords(int count) {
    return eventually().until(this::history, records -> records.size() >= count);
  }

  private List<JobRecord> history() {
    return Jobs.history(client, "j");
  }

  private KeyValue pair(String key) {
    return client.get(key).kv().orElseThrow();
  }
}
