package dev.palisade.sim.world;

import dev.palisade.kv.edge.forward.Peers;
import dev.palisade.kv.edge.node.ClientTurns;
import dev.palisade.proto.forward.Attempt;
import dev.palisade.proto.forward.ForwardFrame;
import dev.palisade.raft.NodeId;
import java.util.TreeSet;

/**
 * The links of a process for forwarded calls. Sometimes one accepts nothing for a while, as when
 * its buffer is full. Not thread-safe.
 */
final class ProcessPeers implements Peers {
  private static final double FULL_CHANCE = 0.05;
  private static final long MEAN_FULL_NANOS = 20_000_000;

  private final SimNode node;
  private final SimProcess process;
  private final ClientTurns turns;
  private final Runnable ready;
  private final Rng rng;
  private final TreeSet<NodeId> full = new TreeSet<>();

  /**
   * @param ready tells the edge that a link accepts frames again
   */
  ProcessPeers(SimNode node, SimProcess process, ClientTurns turns, Runnable ready) {
    this.node = node;
    this.process = process;
    this.turns = turns;
    this.ready = ready;
    rng = Rng.of(node.world().seed(), "links for calls of " + node.id());
  }

  @Override
  public boolean isReady(NodeId to) {
    return !full.contains(to);
  }

  @Override
  public void send(NodeId to, ForwardFrame frame) {
    node.world().carry(node.id(), to, frame);
    if (rng.chance(FULL_CHANCE) && full.add(to)) {
      long fullNanos = rng.around(MEAN_FULL_NANOS);
      node.world().network().linkIsFullFor(fullNanos);
      node.run(
          process,
          fullNanos,
          () -> {
            full.remove(to);
            soon(ready);
          });
    }
  }

  @Override
  public void soon(Runnable work) {
    turns.add(work);
    turns.run();
  }

  /** A frame as a trace shows it. */
  static String show(ForwardFrame frame) {
    return "Forward[term=%d, calls=%s, probes=%s, answers=%s]"
        .formatted(
            frame.getTerm(),
            frame.getCallsList().stream()
                .map(
                    call ->
                        call.getAttempt().getNumber() + " " + call.getOperation().getRequestCase())
                .toList(),
            frame.getProbesList().stream().map(Attempt::getNumber).toList(),
            frame.getAnswersList().stream()
                .map(answer -> answer.getNumber() + " " + answer.getResult().getOutcomeCase())
                .toList());
  }
}
