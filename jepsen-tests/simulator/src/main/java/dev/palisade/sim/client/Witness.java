package dev.palisade.sim.client;

import dev.palisade.client.internal.engine.ClientEngine;
import dev.palisade.client.internal.engine.EngineSettings;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Query;
import dev.palisade.sim.client.SimCall.Ending;
import dev.palisade.sim.world.Rng;
import dev.palisade.sim.world.SimNode;
import dev.palisade.sim.world.World;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Writes at one node and, once the write is acknowledged, reads at another one. If both nodes
 * believe that they lead, the second must not answer. Not thread-safe.
 */
public final class Witness {
  private static final String NAME = "witness";
  private static final String FENCE = "w";
  private static final byte[] KEY = "a".getBytes(StandardCharsets.ISO_8859_1);
  private static final long TIMEOUT_NANOS = 4_000_000_000L;

  private final World world;
  private final Rng rng;
  private final OutcomeCounts counts;
  private final OracleReporter reports;
  private final SimNode readAt;
  private final ClientEngine writer;

  /**
   * @param writeAt a leader
   * @param readAt the previous leader, which may not know of the new one yet
   */
  public Witness(World world, SimNode writeAt, SimNode readAt, OutcomeCounts counts) {
    this.world = world;
    this.rng = Rng.of(world.seed(), NAME);
    this.counts = counts;
    this.reports = new OracleReporter(world.oracles());
    this.readAt = readAt;
    this.writer = clientOf(writeAt);
  }

  /** The node to which the first request goes. */
  private ClientEngine clientOf(SimNode node) {
    return new ClientEngine(
        new EngineSettings(List.of(node.endpoint()), 500, 250, 0),
        new SimTimers(world.scheduler()),
        rng::next,
        new SimStreams(world, rng, counts));
  }

  /** Starts the write. */
  public void begin() {
    Command grant = new Command.Grant(FENCE, NAME, false);
    send(writer, new ClientOperation.Write(grant, ""), this::written);
  }

  private void send(ClientEngine client, ClientOperation operation, SimCall.Listener listener) {
    client.add(new SimCall(world, NAME, operation, TIMEOUT_NANOS, _ -> {}, listener));
    client.flush();
  }

  private void written(SimCall call, Ending ending) {
    reports.report(call, ending);
    if (ending instanceof Ending.Answered) {
      Query query = new Query.Get(KEY, new Query.At.Newest());
      send(clientOf(readAt), new ClientOperation.Read(query), reports::report);
    }
  }
}
