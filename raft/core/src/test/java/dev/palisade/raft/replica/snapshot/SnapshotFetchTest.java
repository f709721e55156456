package dev.palisade.raft.replica.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.raft.EntryId;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.Snapshot;
import dev.palisade.raft.core.Message;
import dev.palisade.raft.replica.NoSnapshots;
import dev.palisade.raft.replica.spi.SnapshotMessage;
import dev.palisade.raft.replica.spi.SnapshotStore;
import dev.palisade.raft.replica.spi.Transport;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A fetch over a line that carries one answer after the other, in simulated time. */
class SnapshotFetchTest {
  private static final long SECOND = 1_000_000_000L;
  private static final int BYTES = 16 << 20;
  private static final NodeId LEADER = new NodeId(1);
  private static final Snapshot SNAPSHOT =
      new Snapshot(new EntryId(9, 1), Membership.ofVoters(List.of(LEADER)), "nine");

  private record Sent(SnapshotMessage.Answer answer, long dueNanos) {}

  private final ArrayDeque<Sent> underWay = new ArrayDeque<>();
  private long nowNanos;
  private long freeAtNanos;
  private int requests;

  @ParameterizedTest
  @ValueSource(ints = {16 << 10, 100 << 10, 700 << 10})
  void aNarrowLineCarriesASnapshotAtMoreThanHalfOfItsSpeed(int bytesPerSecond) throws IOException {
    fetch(bytesPerSecond);
    assertThat(nowNanos).isLessThan(2 * SECOND * BYTES / bytesPerSecond);
  }

  @Test
  void aFastLineSoonGetsWholeChunks() throws IOException {
    fetch(100 << 20);
    assertThat(requests)
        .as("the parts, four smaller requests, and the chunks")
        .isEqualTo(1 + 4 + 16);
  }

  @Test
  void aSenderMayBeBusyForHalfAMinute() throws IOException {
    freeAtNanos = 30 * SECOND;
    fetch(100 << 20);
    assertThat(nowNanos).isLessThan(31 * SECOND);
  }

  private void fetch(int bytesPerSecond) throws IOException {
    SnapshotFetch fetch =
        new SnapshotFetch(LEADER, SNAPSHOT, new Receiver(), new Line(bytesPerSecond), 1 << 20);
    fetch.ask(nowNanos);
    while (fetch.state() == SnapshotFetch.State.UNDER_WAY) {
      nowNanos = Math.min(fetch.deadlineNanos(), underWay.getFirst().dueNanos());
      if (nowNanos == underWay.getFirst().dueNanos()) {
        fetch.answered(LEADER, underWay.removeFirst().answer(), nowNanos);
      } else {
        fetch.timePassed(nowNanos);
      }
    }
    assertThat(fetch.state()).isEqualTo(SnapshotFetch.State.DONE);
  }

  private final class Line implements Transport {
    private final int bytesPerSecond;

    Line(int bytesPerSecond) {
      this.bytesPerSecond = bytesPerSecond;
    }

    @Override
    public void send(NodeId to, Message message) {}

    @Override
    public void ask(NodeId to, SnapshotMessage.Question question) {
      requests++;
      freeAtNanos = Math.max(freeAtNanos, nowNanos);
      SnapshotMessage.Answer answer = new SnapshotMessage.Parts("nine", List.of());
      if (question instanceof SnapshotMessage.AskBytes(_, var part, long offset, int most)) {
        ByteBuffer bytes = ByteBuffer.allocate(most);
        answer =
            new SnapshotMessage.Bytes("nine", part, offset, SnapshotFetch.crc32c(bytes), bytes);
        freeAtNanos += SECOND * most / bytesPerSecond;
      }
      underWay.add(new Sent(answer, freeAtNanos));
    }
  }

  private static final class Receiver extends NoSnapshots implements SnapshotStore.Incoming {
    private long written;

    @Override
    public Incoming receive(Snapshot snapshot, List<Part> parts) {
      return this;
    }

    @Override
    public @Nullable Want next() {
      return written == BYTES ? null : new Want("all", written, BYTES - written);
    }

    @Override
    public void write(ByteBuffer bytes) {
      written += bytes.remaining();
    }

    @Override
    public boolean finish() {
      return true;
    }
  }
}
