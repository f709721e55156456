package dev.palisade.kv.edge.forward;

import dev.palisade.kv.access.Proof;
import dev.palisade.proto.forward.OperatorAnswer;
import dev.palisade.proto.forward.OperatorRequest;
import java.util.function.Consumer;

/** Changes the membership or transfers leadership on this node; a port. */
@FunctionalInterface
public interface AdminHandler {
  /**
   * Takes the action, or refuses it if this node does not lead. Called in a turn that serves
   * clients.
   *
   * @param proof of a caller that has the right to it
   * @param then gets the answer once, on any thread
   */
  void run(OperatorRequest request, Proof proof, Consumer<OperatorAnswer> then);
}
