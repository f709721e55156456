package dev.palisade.kv.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.edge.observe.BusyClients;
import dev.palisade.kv.edge.observe.EdgeFigures;
import dev.palisade.kv.edge.observe.OperationCounts;
import dev.palisade.raft.DurationCounts;
import dev.palisade.raft.core.Effect.RoleChanged;
import dev.palisade.raft.core.Effect.RoleName;
import dev.palisade.raft.detect.Series.Anomaly;
import dev.palisade.raft.replica.ReplicaFigures;
import dev.palisade.raft.runtime.NodeFigures;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class SeriesWatchTest {
  private static final int WINDOWS_OF_A_DAY = (int) (86_400_000 / SeriesWatch.WINDOW_MILLIS);
  private static final long QUEUE_BYTES = 1 << 20;

  private final NodeReadings sample = new SampleNode().readings();
  private final DurationCounts syncs = new DurationCounts();
  private final DurationCounts applies = new DurationCounts();
  private final OperationCounts operations = BusyClients.counts();
  private final EventCounts events = new EventCounts();
  private long queuedBytes;
  private final SeriesWatch watch = new SeriesWatch();

  /** Windows in which a sync takes this long; all other figures stay. */
  private List<Anomaly> windows(int count, long syncMillis) {
    List<Anomaly> found = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      syncs.record(syncMillis * 1_000_000, 10);
      found.addAll(watch.next(readings()));
    }
    return found;
  }

  /** Ten times as much load at noon as at night, compactions, a few stale writers, one restart. */
  @Test
  @Tag("long")
  void aHealthyDayOfAWholeNodeIsSilent() {
    Random random = new Random(7);
    List<Anomaly> found = new ArrayList<>();
    for (int window = 0; window < WINDOWS_OF_A_DAY; window++) {
      double load = 5.5 - 4.5 * Math.cos(2 * Math.PI * window / WINDOWS_OF_A_DAY);
      boolean isCompacting = window % 180 < 2;
      for (int i = 0; i < 3; i++) {
        double varies = (1 + 0.1 * load) * Math.exp(0.4 * random.nextGaussian());
        syncs.record((long) (900_000 * varies * (isCompacting ? 8 : 1)));
        applies.record((long) (150_000 * varies * (isCompacting ? 20 : 1)));
      }
      queuedBytes = (long) (QUEUE_BYTES * 0.01 * load * random.nextDouble());
      BusyClients.refuse(operations, window % 500 == 0 ? 300 : random.nextInt(5));
      if (window == 4_000) {
        events.roleChanged(new RoleChanged(RoleName.PRE_CANDIDATE, 2, null));
      }
      found.addAll(watch.next(readings()));
    }
    assertThat(found).isEmpty();

    queuedBytes = QUEUE_BYTES / 2;
    for (int term = 3; term < 13; term++) {
      events.roleChanged(new RoleChanged(RoleName.FOLLOWER, term, null));
      events.roleChanged(new RoleChanged(RoleName.PRE_CANDIDATE, term, null));
      events.roleChanged(new RoleChanged(RoleName.CANDIDATE, term + 1, null));
    }
    for (int i = 0; i < 6; i++) {
      BusyClients.refuse(operations, 10_000);
      applies.record(900_000_000, 1_000);
      found.addAll(watch.next(readings()));
    }
    assertThat(found)
        .extracting(Anomaly::series)
        .containsExactlyInAnyOrder("apply", "queue of calls", "refusals", "elections");
  }

  private NodeReadings readings() {
    NodeFigures node = sample.node();
    ReplicaFigures replica = sample.replica();
    EdgeFigures edge = sample.edge();
    return new NodeReadings(
        sample.status(),
        sample.appliedIndex(),
        sample.isRepairing(),
        new NodeFigures(
            node.loops(),
            syncs,
            node.unsyncedLogBytes(),
            node.peers(),
            node.clusterCommitIndex(),
            node.health(),
            List.of()),
        new ReplicaFigures(
            replica.toDurable(),
            replica.toCommitted(),
            applies,
            replica.waitingCalls(),
            replica.waitingMessages()),
        new EdgeFigures(
            edge.operations(),
            new EdgeFigures.Share(queuedBytes, QUEUE_BYTES),
            edge.waitingCalls(),
            edge.answerBytes(),
            edge.pipeline(),
            edge.waiting(),
            edge.watching(),
            0,
            0),
        operations,
        events,
        sample.clientLoops(),
        sample.jobs(),
        sample.traffic(),
        Optional.empty(),
        List.of());
  }

  @Test
  void aSlowDiskIsFoundInTheFiguresOfTheNodeAndNothingElse() {
    assertThat(windows(60, 2)).isEmpty();
    assertThat(windows(6, 50))
        .singleElement()
        .satisfies(
            anomaly -> {
              assertThat(anomaly.sentence())
                  .isEqualTo("log sync: 50.0 ms; usual are 2.0, give or take 0.0");
              assertThat(anomaly.hasEnded()).isFalse();
            });
  }
}
