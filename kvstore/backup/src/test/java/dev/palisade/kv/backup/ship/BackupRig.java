package dev.palisade.kv.backup.ship;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.backup.archive.Base;
import dev.palisade.kv.backup.archive.LogPiece;
import dev.palisade.raft.clock.TimeSource;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;

/** A leader that has shipped for ten seconds, and a clock that the test moves. */
abstract class BackupRig implements TimeSource {
  static final int KEEP_SECONDS = 600;
  static final int SCRUB_SECONDS = 400;

  private long millis = 1_800_000_000_000L;
  final FakeTarget target = new FakeTarget();
  final FakeNode leader =
      new FakeNode(
          target,
          this,
          new Policy(
              KEEP_SECONDS * 1_000L, 1 << 20, Policy.INSPECT_MILLIS, SCRUB_SECONDS * 1_000L));

  /** Every warning and problem of any node so far. */
  final Set<String> said = new LinkedHashSet<>();

  @BeforeEach
  void ship() throws IOException {
    leader.lead();
    write(10, leader);
  }

  /** Each leader among them takes a write a second. */
  void write(int seconds, FakeNode... nodes) throws IOException {
    for (int i = 0; i < seconds; i++) {
      Stream.of(nodes).filter(node -> node.leads).forEach(FakeNode::write);
      pass(1, nodes);
    }
  }

  void pass(int seconds, FakeNode... nodes) throws IOException {
    for (int turn = 0; turn < 10 * seconds; turn++) {
      millis += 100;
      for (FakeNode node : nodes) {
        for (boolean hasMore = true; hasMore; ) {
          hasMore = node.keeper.shipper().runOnce();
          hasMore |= node.keeper.runOnce();
          node.lag.runOnce();
          said.addAll(says(node));
        }
      }
    }
  }

  static List<String> says(FakeNode node) {
    return Stream.concat(
            node.keeper.warnings().stream(),
            Stream.of(node.keeper.problem(), node.lag.warning().orElse("")))
        .filter(text -> !text.isEmpty())
        .toList();
  }

  /** It reports its last entry, without a warning, and the objects of that moment can be read. */
  void assertRestores(FakeNode node) throws IOException {
    assertThat(says(node)).isEmpty();
    assertThat(node.keeper.restorableIndex()).isEqualTo(node.appliedIndex());
    Base base = Base.list(target).getLast();
    for (Base.StoredFile file : base.read(target).files()) {
      assertThat(target.get(file.chunks().getFirst())).asString().isEqualTo(file.part().name());
    }
    long reached = base.index();
    for (LogPiece piece : LogPiece.listFrom(target, reached + 1, Integer.MAX_VALUE)) {
      assertThat(piece.first()).isLessThanOrEqualTo(reached + 1);
      assertThat(piece.read(target).records().getLast()).isEqualTo(node.log.get(piece.last()));
      reached = piece.last();
    }
    assertThat(reached).isEqualTo(node.appliedIndex());
  }

  void assertSaid(String text) {
    assertThat(said).anyMatch(each -> each.contains(text));
  }

  @Override
  public long wallMillis() {
    return millis;
  }

  @Override
  public long monotonicNanos() {
    return millis * 1_000_000;
  }
}
