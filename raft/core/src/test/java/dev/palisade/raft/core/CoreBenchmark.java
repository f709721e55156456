package dev.palisade.raft.core;

import dev.palisade.raft.EntryId;
import dev.palisade.raft.EntryKind;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.Snapshot;
import dev.palisade.raft.log.format.EntryCodec;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.options.OptionsBuilder;

/**
 * Measures the algorithm alone, on the leader of three replicas, for a batch of this many commands:
 * proposed, durable, acknowledged by both followers, committed, applied. Also measures the encoding
 * of one record. Run by {@code -Dtest=CoreBenchmark}, never with the other tests.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Warmup(iterations = 3, time = 2)
@Measurement(iterations = 5, time = 2)
@Fork(
    value = 1,
    jvmArgs = {"-Xmx192m", "-XX:+UseSerialGC"})
public class CoreBenchmark {
  private static final NodeId SELF = new NodeId(1);
  private static final NodeId TWO = new NodeId(2);
  private static final NodeId THREE = new NodeId(3);
  private static final Membership MEMBERSHIP = Membership.ofVoters(List.of(SELF, TWO, THREE));
  private static final int RECORD_BYTES = 216;
  private static final long KEPT_ENTRIES = 100_000;

  @Param({"1", "16", "256"})
  private int depth = 1;

  private final ByteBuffer payload = ByteBuffer.allocate(160);
  private int[] sizes = {};
  private long term;
  private long nowNanos;
  private @Nullable RaftCore core;

  /** Elects the leader. */
  @Setup
  public void elect() {
    sizes = new int[depth];
    Arrays.fill(sizes, RECORD_BYTES);
    RaftCore elected =
        new RaftCore(CoreConfig.ofDefaults(SELF, 64), MEMBERSHIP, Recovered.NOTHING, 1);
    core = elected;
    elected.step(new Event.Started(), 0);
    nowNanos = elected.nextDeadlineNanos();
    settle(elected.step(new Event.TimePassed(), nowNanos));
    received(new Message.PreVoteReply(1, true));
    term = elected.status().term();
    received(new Message.VoteReply(term, true));
    if (elected.status().role() != Effect.RoleName.LEADER) {
      throw new IllegalStateException("not elected: " + elected.status());
    }
  }

  /** One batch from its proposal until it is applied. */
  @Benchmark
  public long batch() {
    RaftCore leader = core();
    settle(leader.step(new Event.Proposed(sizes), nowNanos));
    long last = leader.status().lastIndex();
    settle(leader.step(new Event.Received(TWO, new Message.AppendReply(term, last)), nowNanos));
    settle(leader.step(new Event.Received(THREE, new Message.AppendReply(term, last)), nowNanos));
    if (leader.status().commitIndex() != last) {
      throw new IllegalStateException("not committed: " + leader.status());
    }
    if (last % KEPT_ENTRIES < depth) {
      EntryId at = new EntryId(last, term);
      leader.step(new Event.SnapshotTaken(new Snapshot(at, MEMBERSHIP, "x")), nowNanos);
      leader.step(new Event.Compacted(last), nowNanos);
    }
    return last;
  }

  /** The record of one put. */
  @Benchmark
  public ByteBuffer encode() {
    return EntryCodec.encode(new EntryId(7, 1), EntryKind.COMMAND, 42, payload.rewind());
  }

  private void received(Message message) {
    settle(core().step(new Event.Received(TWO, message), nowNanos));
  }

  /** The disk is durable at once, and so is the state machine. */
  private void settle(List<Effect> effects) {
    for (Effect effect : effects) {
      switch (effect) {
        case Effect.Persist persist ->
            settle(core().step(new Event.Persisted(persist.sequence()), nowNanos));
        case Effect.Apply(var toIndex) -> settle(core().step(new Event.Applied(toIndex), nowNanos));
        default -> {}
      }
    }
  }

  private RaftCore core() {
    return Objects.requireNonNull(core, "elected before");
  }

  @Test
  void measure() throws RunnerException {
    new Runner(new OptionsBuilder().include(CoreBenchmark.class.getSimpleName()).build()).run();
  }
}
