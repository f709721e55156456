package dev.palisade.kv.server.observe;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.admin.NodeReadings;
import dev.palisade.kv.admin.SampleNode;
import dev.palisade.proto.kv.NodeEvent;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class AnomalyWatchTest {
  private final NodeReadings node = new SampleNode().readings();
  private final List<NodeEvent> events = new ArrayList<>();
  private final AnomalyWatch watch = new AnomalyWatch(() -> node, new RecentEvents(events::add));

  @Test
  void aFigureThatLeavesItsBaselineBecomesAnEventWithBothValues() {
    syncsTake(2, 60);
    assertThat(events).isEmpty();

    syncsTake(50, 6);
    assertThat(events)
        .extracting(NodeEvent::getAnomaly)
        .filteredOn(anomaly -> anomaly.getSeries().equals("log sync"))
        .singleElement()
        .satisfies(
            anomaly -> {
              assertThat(anomaly.getValue()).isBetween(49.0, 51.0);
              assertThat(anomaly.getBaseline()).isBetween(1.9, 2.1);
            });
  }

  private void syncsTake(long millis, int windows) {
    for (int i = 0; i < windows; i++) {
      node.node().logSyncs().record(millis * 1_000_000, 10);
      watch.look();
    }
  }
}
