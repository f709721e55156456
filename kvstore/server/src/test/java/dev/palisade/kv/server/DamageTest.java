package dev.palisade.kv.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.palisade.kv.state.store.StateDamagedException;
import dev.palisade.raft.Invariant;
import dev.palisade.raft.jobs.Job;
import dev.palisade.raft.jobs.Jobs;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;

class DamageTest {
  @Test
  void aJobThatOnlyReportsStillEndsANodeThatIsDamagedOrWrong() {
    Map<String, RuntimeException> failures =
        Map.of(
            "wrong",
            new Invariant.Violation("1 < 0"),
            "damaged",
            new IllegalStateException(new StateDamagedException("a row is missing", null)),
            "unlucky",
            new IllegalStateException("no file"));
    Set<String> halts = ConcurrentHashMap.newKeySet();
    try (Jobs jobs = new Jobs((job, _) -> halts.add(job))) {
      failures.forEach(
          (name, failure) ->
              Damage.repeatAndHeed(
                  jobs,
                  Job.periodic(name, 1, Job.OnFailure.REPORT),
                  () -> {
                    throw failure;
                  }));

      await()
          .atMost(Duration.ofSeconds(60))
          .until(() -> jobs.figures().stream().allMatch(job -> job.failures() > 0));
    }

    assertThat(halts).containsExactlyInAnyOrder("wrong", "damaged");
  }
}
