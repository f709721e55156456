package dev.palisade.sim.client;

import dev.palisade.proto.kv.Once;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.OperationBatch;
import dev.palisade.proto.kv.Result;
import dev.palisade.sim.oracle.Oracle;
import dev.palisade.sim.oracle.Violation;
import java.util.BitSet;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Keeps {@link Oracle#BATCH_ORDER} for one stream, by the revisions in its results. */
final class BatchOrderCheck {
  /**
   * The mutations that a client has sent more than once, on any stream. Their answers may come from
   * another batch.
   */
  static final class Repeats {
    private final TreeMap<Long, BitSet> sent = new TreeMap<>();
    private final TreeMap<Long, BitSet> repeated = new TreeMap<>();

    private void add(Once once) {
      int sequence = Math.toIntExact(once.getSequence());
      of(of(sent, once).get(sequence) ? repeated : sent, once).set(sequence);
    }

    private boolean has(Once once) {
      return of(repeated, once).get(Math.toIntExact(once.getSequence()));
    }

    private static BitSet of(TreeMap<Long, BitSet> sessions, Once once) {
      return sessions.computeIfAbsent(once.getSession(), _ -> new BitSet());
    }
  }

  /**
   * @param moments of the answered mutations of its batch, by position
   */
  private record Open(Operation operation, int position, TreeMap<Integer, Moment> moments) {}

  /** The store was at most at the first revision before a mutation, and at the second after it. */
  private record Moment(long before, long after) {}

  private final Repeats repeats;
  private final TreeMap<Long, Open> open = new TreeMap<>();

  BatchOrderCheck(Repeats repeats) {
    this.repeats = repeats;
  }

  void takes(OperationBatch batch) {
    TreeMap<Integer, Moment> moments = new TreeMap<>();
    for (int i = 0; i < batch.getOperationsCount(); i++) {
      Operation operation = batch.getOperations(i);
      if (operation.hasOnce()) {
        repeats.add(operation.getOnce());
      }
      if (!operation.getTxn().hasRead()) {
        open.put(operation.getId(), new Open(operation, i, moments));
      }
    }
  }

  void sends(Result result) {
    Open asked = open.remove(result.getId());
    long revision = revisionOf(result);
    if (asked == null || revision == 0 || repeats.has(asked.operation().getOnce())) {
      return;
    }
    boolean hasChanged =
        result.hasPut() || result.hasGrant() || result.getDelete().getDeleted() > 0;
    Moment moment = new Moment(hasChanged ? revision - 1 : revision, revision);
    Map.Entry<Integer, Moment> own = Map.entry(asked.position(), moment);
    require(asked.moments().lowerEntry(asked.position()), own);
    require(own, asked.moments().higherEntry(asked.position()));
    asked.moments().put(asked.position(), moment);
  }

  private static void require(
      Map.@Nullable Entry<Integer, Moment> earlier, Map.@Nullable Entry<Integer, Moment> later) {
    if (earlier != null
        && later != null
        && earlier.getValue().after() > later.getValue().before()) {
      throw new Violation(
          Oracle.BATCH_ORDER,
          "operation %d of a batch got revision %d, but operation %d got revision %d"
              .formatted(
                  earlier.getKey(),
                  earlier.getValue().after(),
                  later.getKey(),
                  later.getValue().after()));
    }
  }

  /** The store's revision after a mutation; 0 if the result does not tell. */
  private static long revisionOf(Result result) {
    return switch (result.getOutcomeCase()) {
      case PUT -> result.getPut().getRevision();
      case DELETE -> result.getDelete().getRevision();
      case TXN -> result.getTxn().getRevision();
      case GRANT -> result.getGrant().getToken();
      case RELEASE -> result.getRelease().getRevision();
      case REVOKE_LEASE -> result.getRevokeLease().getRevision();
      case LEAVE -> result.getLeave().getRevision();
      default -> 0;
    };
  }
}
