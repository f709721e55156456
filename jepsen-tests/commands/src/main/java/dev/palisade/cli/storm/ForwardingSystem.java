package dev.palisade.cli.storm;

import dev.palisade.harness.cluster.NodePlan;
import dev.palisade.harness.cluster.NodeView;
import dev.palisade.harness.cluster.SystemUnderTest;
import java.nio.file.Path;

/**
 * A system that starts its nodes in another way, and leaves the rest to the system that it wraps.
 */
interface ForwardingSystem extends SystemUnderTest {
  SystemUnderTest system();

  @Override
  default String name() {
    return system().name();
  }

  @Override
  default NodeView observe(NodePlan node) {
    return system().observe(node);
  }

  @Override
  default Path logDirectory(NodePlan node) {
    return system().logDirectory(node);
  }

  @Override
  default Path stateDirectory(NodePlan node) {
    return system().stateDirectory(node);
  }
}
