package dev.palisade.client;

import com.google.protobuf.ByteString;
import dev.palisade.proto.kv.ChangeMembershipRequest;
import dev.palisade.proto.kv.OperationOrBuilder;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Notices a program of 0.1.0 that evicts a node: it puts {@code decided} into the node's key, and
 * then asks for an ordinary removal. Thread-safe.
 */
final class EvictionKeys {
  /** The system property that makes such a removal an eviction. */
  static final String PROPERTY = "palisade.members.evict-by-key";

  private static final ByteString PREFIX = ByteString.copyFromUtf8("palisade/evictions/");
  private static final ByteString DECIDED = ByteString.copyFromUtf8("decided\n");
  private static final int MOST_NODES = 1_000;

  private final Set<Integer> announced = ConcurrentHashMap.newKeySet();

  /** Sees each operation that the client sends. */
  void note(OperationOrBuilder operation) {
    if (operation.hasPut()
        && operation.getPut().getKey().startsWith(PREFIX)
        && operation.getPut().getValue().startsWith(DECIDED)) {
      String id = operation.getPut().getKey().substring(PREFIX.size()).toStringUtf8();
      if (id.matches("[1-9][0-9]{0,8}") && announced.size() < MOST_NODES) {
        announced.add(Integer.valueOf(id));
      }
    }
  }

  /** The request to send for a change; warns if it only removes a node whose key was written. */
  ChangeMembershipRequest apply(ChangeMembershipRequest change, boolean evictsByKey) {
    for (int node : change.getRemoveList()) {
      if (node == change.getEvict() || !announced.contains(node)) {
        continue;
      }
      if (evictsByKey && change.getRemoveCount() == 1) {
        // Without the field, the leader ties the put to this removal, as for a client of 0.1.0.
        return change.toBuilder().clearEvict().build();
      }
      Logger log = System.getLogger(Nodes.class.getName());
      log.log(
          Level.WARNING,
          ("removing node %d does not call the fence command, although this client wrote the key"
                  + " palisade/evictions/%1$d. Use MembershipChange.evict, or start a program of"
                  + " Palisade 0.1.0 with -D%s=true and remove one node at a time")
              .formatted(node, PROPERTY));
    }
    return change;
  }
}
