package dev.palisade.cli.sweep;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.cli.sweep.Subject.Interface;
import dev.palisade.cli.sweep.Timings.Cell;
import dev.palisade.cli.sweep.Timings.Cost;
import java.util.List;
import org.junit.jupiter.api.Test;

class TimingsTest {
  private final Timings timings = new Timings();

  @Test
  void growthAndRatioComeFromTheMedians() {
    add(new Cell(Feature.TXN, Interface.JSON, 10, Subject.PALISADE), 30);
    add(new Cell(Feature.TXN, Interface.JSON, 1, Subject.PALISADE), 900, 2, 1);
    add(new Cell(Feature.TXN, Interface.JSON, 1, "etcd"), 5);

    assertThat(rows())
        .containsExactly(
            "txn json 10 keys 2.00 4.00 - etcd 5.00 10.0 2.50",
            "txn json 100 keys 30.0 60.0 15.0 - - - -");
  }

  @Test
  void theJavaClientStandsBesideCuratorOrElseBesideGrpc() {
    for (Feature feature : List.of(Feature.LEASE, Feature.ELECTION)) {
      add(new Cell(feature, Interface.JAVA, 1, Subject.PALISADE), 1);
      add(new Cell(feature, Interface.JSON, 1, "etcd"), 2);
      add(new Cell(feature, Interface.GRPC, 1, "etcd"), 3);
    }
    add(new Cell(Feature.ELECTION, Interface.JAVA, 1, "curator"), 4);

    assertThat(rows())
        .containsExactly(
            "lease java 10 callers 1.00 2.00 - etcd 3.00 6.00 3.00",
            "election java 10 callers 1.00 2.00 - curator 4.00 8.00 4.00");
  }

  private void add(Cell cell, double... millis) {
    for (double each : millis) {
      timings.add(cell, new Cost(each, 2 * each));
    }
  }

  private List<String> rows() {
    String text = timings.table().text().toString();
    return text.lines().skip(1).map(row -> row.strip().replaceAll(" +", " ")).toList();
  }
}
