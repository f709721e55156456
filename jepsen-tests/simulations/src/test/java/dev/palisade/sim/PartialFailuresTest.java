package dev.palisade.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import com.google.protobuf.ByteString;
import dev.palisade.client.internal.engine.ClientEngine;
import dev.palisade.client.internal.engine.EngineSettings;
import dev.palisade.proto.kv.Consistency;
import dev.palisade.proto.kv.GetRequest;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.PutRequest;
import dev.palisade.proto.kv.Result;
import dev.palisade.raft.clock.Hlc;
import dev.palisade.raft.detect.DetectorSettings;
import dev.palisade.raft.detect.Verdict;
import dev.palisade.sim.client.OutcomeCounts;
import dev.palisade.sim.client.SimClient;
import dev.palisade.sim.client.SimLeaseKeeper;
import dev.palisade.sim.client.SimStreams;
import dev.palisade.sim.client.SimTimers;
import dev.palisade.sim.client.SuccessCall;
import dev.palisade.sim.fault.GrayFault;
import dev.palisade.sim.fault.Profile;
import dev.palisade.sim.world.Reactions;
import dev.palisade.sim.world.Rng;
import dev.palisade.sim.world.ServerSettings;
import dev.palisade.sim.world.Settings;
import dev.palisade.sim.world.SimNode;
import dev.palisade.sim.world.World;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** What a cluster with working clients does about one partial failure. All oracles watch it. */
@Tag("slow")
class PartialFailuresTest {
  private static final long SECOND = 1_000_000_000L;
  private static final int SEEDS = Integer.getInteger("sim.detected.seeds", 1);

  private static World cluster(long seed) {
    Settings settings =
        Settings.of(Rng.of(seed, "partial"), 0, 0)
            .forLongRuns()
            .forDetection(3, 0, DetectorSettings.DEFAULT, 1);
    World world = new World(seed, settings, ServerSettings.DEFAULT, null);
    world.reactions(Reactions.DEFAULT);
    world.oracles().trueTime().begin();
    world.nodes().forEach(SimNode::join);
    new SimClient(world, 1, SECOND / 20, new OutcomeCounts()).start(2);
    world.scheduler().runUntil(15 * SECOND);
    return world;
  }

  private static void run(World world, long seconds) {
    world.scheduler().runUntil(world.scheduler().nowNanos() + seconds * SECOND);
  }

  /** The leader, and then the followers. */
  private static List<SimNode> roles(World world) {
    return world.nodes().stream().sorted(Comparator.comparing(node -> !node.leads())).toList();
  }

  private static List<Verdict> verdicts(SimNode node) {
    return Objects.requireNonNull(node.health()).verdicts();
  }

  @ParameterizedTest
  @CsvSource({"1, 2", "0, 1", "1, 0"})
  void oneWayLossIsNamedWithDirectionAndObserverAndCausesNoElection(int sender, int receiver) {
    for (long seed = 1; seed <= SEEDS; seed++) {
      World world = cluster(seed);
      SimNode from = roles(world).get(sender);
      SimNode to = roles(world).get(receiver);
      int elections = world.oracles().elections().count();
      new GrayFault(world, GrayFault.Kind.LOSSY_LINK, from, to.id(), new Rng(seed)).begin();
      run(world, 70); // Beyond the minute in which a leader does not hand over.
      for (SimNode node : world.nodes()) {
        assertThat(verdicts(node))
            .extracting(Verdict::kind, Verdict::node, Verdict::to, Verdict::observers)
            .containsExactly(tuple(Verdict.Kind.LINK, from.id(), to.id(), List.of(to.id())));
      }
      assertThat(world.oracles().elections().count()).isEqualTo(elections);
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"CLOCK_AHEAD", "CLOCK_DRIFT", "CLOCK_STEP"})
  void aLeadersWrongClockIsNamedAndChangesNoTimestampAndNoLease(GrayFault.Kind kind) {
    for (long seed = 1; seed <= SEEDS; seed++) {
      World world = cluster(seed);
      SimNode leader = roles(world).getFirst();
      OutcomeCounts counts = new OutcomeCounts();
      new SimLeaseKeeper(world, 1, SimLeaseKeeper.Load.FEW, counts).start(22 * SECOND);
      new SimClient(world, 2, SECOND / 20, counts).start(1);
      run(world, 2);
      new GrayFault(world, kind, leader, leader.id(), new Rng(seed)).begin();
      run(world, 20);
      for (SimNode node : world.nodes()) {
        assertThat(verdicts(node))
            .extracting(Verdict::kind, Verdict::node)
            .containsExactly(tuple(Verdict.Kind.CLOCK, leader.id()));
      }
      long aheadMillis =
          Hlc.millis(world.oracles().applied().lastHlc()) - leader.hardware().clock().trueMillis();
      assertThat(aheadMillis).isBetween(-1_000L, 500L);
      assertThat(leader.leads()).isTrue();
      assertThat(counts.kinds()).containsKey("read as of");
      assertThat(world.oracles().holders().leaseNanos()).isPositive();
    }
  }

  @Test
  void aSlowFollowerDelaysNoWriteAndLosesItsStaleReads() {
    World world = cluster(1);
    List<SimNode> nodes = roles(world);
    SimNode slow = nodes.getLast();
    ClientEngine reader = engine(world, List.of(slow, nodes.get(1)));
    ClientEngine writer = engine(world, nodes);
    slow.hardware().slowDisk(2 * SECOND);
    run(world, 5);
    Operation put =
        Operation.newBuilder()
            .setPut(
                PutRequest.newBuilder()
                    .setKey(ByteString.copyFromUtf8("k"))
                    .setValue(ByteString.copyFromUtf8("new")))
            .build();
    Operation get =
        Operation.newBuilder()
            .setGet(
                GetRequest.newBuilder()
                    .setKey(put.getPut().getKey())
                    .setConsistency(Consistency.STALE))
            .build();
    assertThat(answer(world, writer, put).hasPut()).isTrue();
    assertThat(answer(world, reader, get).getGet().hasKv()).as("the slow node lags").isFalse();
    assertThat(answer(world, reader, get).getGet().hasKv()).as("the next one does not").isTrue();
  }

  private static ClientEngine engine(World world, List<SimNode> nodes) {
    Rng rng = new Rng(nodes.size());
    return new ClientEngine(
        new EngineSettings(nodes.stream().map(SimNode::endpoint).toList(), 500, 250, 0),
        new SimTimers(world.scheduler()),
        rng::next,
        new SimStreams(world, rng, new OutcomeCounts()));
  }

  /** The answer within 50 ms. */
  private static Result answer(World world, ClientEngine engine, Operation operation) {
    List<Result> answers = new ArrayList<>();
    long deadline = world.scheduler().nowNanos() + SECOND / 20;
    engine.add(new SuccessCall(each -> each.mergeFrom(operation), answers::add, deadline));
    engine.flush();
    world.scheduler().runUntil(deadline);
    assertThat(answers).hasSize(1);
    return answers.getFirst();
  }

  @Test
  void sparesReplaceVotersInRunsWithFaults() {
    long replaced = 0;
    // About one run in twenty replaces a voter.
    for (long seed = 13; seed <= 200 && replaced == 0; seed++) {
      List<String> lines = new ArrayList<>();
      RunReport report = Simulation.run(seed, Profile.SPARES, lines::add);
      Runs.assertClean(report);
      replaced +=
          lines.stream().filter(line -> line.matches(".* n\\d replaces n\\d with n\\d")).count();
    }
    assertThat(replaced).isPositive();
  }
}
