package dev.palisade.harness.run;

import dev.palisade.harness.client.NodeClient;
import dev.palisade.harness.client.Target;
import dev.palisade.harness.cluster.Cluster;
import dev.palisade.harness.cluster.NodeWatch;
import dev.palisade.harness.fault.RunClients;
import dev.palisade.harness.interpret.Interpreter;
import java.util.List;
import java.util.Optional;

/** What the nemesis sees of a run. */
record WorkingClients(
    Target target, Cluster cluster, Interpreter workers, NodeWatch watch, List<Coverage> coverage)
    implements RunClients {
  @Override
  public Optional<NodeClient> open(int node) {
    return target.nodeClient(cluster, node);
  }

  @Override
  public long successes() {
    return workers.counts().ok();
  }

  @Override
  public long failures() {
    return workers.counts().fail();
  }

  @Override
  public long unknownOutcomes() {
    return workers.counts().info();
  }

  @Override
  public boolean hasCallOpenSince(long nanos) {
    return workers.hasCallOpenSince(nanos);
  }

  @Override
  public long reports(int node) {
    return watch.answers(node);
  }

  @Override
  public void failoversEnded() {
    coverage.forEach(Coverage::forgetRefusals);
  }
}
