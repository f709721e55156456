package dev.palisade.kv.state.command;

import dev.palisade.kv.state.command.Outcome.FenceState;
import dev.palisade.kv.state.command.Outcome.KeyValue;
import dev.palisade.kv.state.command.Outcome.RangeResult;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A read of the state machine, and its answer. */
public sealed interface Query {
  record Get(byte[] key, At at) implements Query {}

  /** As {@link Get}, but it also finds the deletion of a key. */
  record LastChange(byte[] key, At at) implements Query {}

  /** A read of possibly many rows; it runs on another thread than the applying one. */
  sealed interface Scan extends Query {
    /** Whether it names only single keys after all, which the applying thread tries itself. */
    default boolean isOfSingleKeys() {
      return false;
    }
  }

  record Range(RangeQuery query, At at) implements Scan {
    @Override
    public boolean isOfSingleKeys() {
      return Keys.isSingleKey(query.keys());
    }
  }

  /** A transaction that changes nothing. */
  record Txn(Step.Choice root) implements Scan {
    @Override
    public boolean isOfSingleKeys() {
      for (Condition condition : root.allConditions()) {
        if (condition instanceof Condition.OfKeys compare && !Keys.isSingleKey(compare.keys())) {
          return false;
        }
      }
      return root.allSteps().stream()
          .noneMatch(
              step -> step instanceof Step.Range(var range, _) && !Keys.isSingleKey(range.keys()));
    }
  }

  /** Asks whether a token is live; token 0 only asks for the state of the fence. */
  record CheckFence(String fence, long token) implements Query {}

  /**
   * A page of all fences, by name, and then of all protected prefixes, both in the order of their
   * bytes.
   *
   * @param afterFence only fences that follow this one; empty for all
   * @param afterPrefix only prefixes that follow this one, and no fences; empty for all
   * @param limit at most this many of both together
   */
  record ListFences(String afterFence, byte[] afterPrefix, int limit) implements Scan {}

  /** Reads the past of a fence. */
  record PastOfFence(String fence) implements Query {}

  /** The revision or time at which it reads. */
  default At at() {
    return new At.Newest();
  }

  /** The timestamp at which it reads; 0 if it does not read by time. */
  default long asOfHlc() {
    return at() instanceof At.Hlc(var hlc) ? hlc : 0;
  }

  /** At which revision or time to read. */
  sealed interface At {
    /** The newest state. */
    record Newest() implements At {}

    record Revision(long revision) implements At {}

    /**
     * A revision at which a watch can start too: neither the compacted one, unless that is the
     * newest, nor one that a restore skipped. Both are refused as compacted.
     */
    record Watchable(long revision) implements At {}

    /**
     * The last revision whose timestamp is not later. The answer is final only once the state has
     * an entry with this or a later timestamp; until then, the read must wait.
     */
    record Hlc(long hlc) implements At {}

    /**
     * The state as the holder of a token left it: the newest revision while the token is live,
     * otherwise the last one before it ended.
     */
    record Token(Command.Guard token) implements At {}
  }

  /** The answer, with the revision that was read. */
  sealed interface Answer {
    record Got(@Nullable KeyValue found, long revision) implements Answer {}

    /** A deletion has version 0. */
    record LastChanged(@Nullable KeyValue found, long revision, long compactedRevision)
        implements Answer {}

    record Ranged(RangeResult result, long revision) implements Answer {}

    record Transacted(StepResult.Chosen root) implements Answer {}

    record FenceChecked(boolean live, @Nullable FenceState state, long revision)
        implements Answer {}

    /** With {@code more}, fences or prefixes follow the last of these. */
    record FencesListed(
        List<FenceState> fences, List<Protection> protections, boolean more, long revision)
        implements Answer {}

    /**
     * @param state null if the fence does not exist
     * @param live those of its tokens that are live
     */
    record FenceRemembered(
        @Nullable FenceState state, FenceHistory history, List<Long> live, long revision)
        implements Answer {}

    /** Refused: Invalid, Impossible or RevisionCompacted. */
    record Refused(Outcome.Refused reason) implements Answer {}
  }

  /** A protected prefix. */
  record Protection(byte[] prefix, Protector by) {}
}
