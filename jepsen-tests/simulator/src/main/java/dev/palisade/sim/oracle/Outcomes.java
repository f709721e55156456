package dev.palisade.sim.oracle;

import dev.palisade.kv.model.Descriptions;
import dev.palisade.kv.model.NaiveModel;
import dev.palisade.kv.state.command.Bounds;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Outcome.FenceState;
import dev.palisade.kv.state.command.Outcome.Fenced;
import dev.palisade.kv.state.command.Outcome.Granted;
import dev.palisade.kv.state.command.Outcome.Unguarded;
import dev.palisade.kv.state.command.Query;
import dev.palisade.kv.state.command.Request;
import dev.palisade.kv.state.command.StepResult;
import dev.palisade.raft.Entry;
import dev.palisade.raft.EntryKind;
import dev.palisade.raft.log.format.MembershipCodec;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Compares the outcome of each entry, when the first replica applies it, and each answer to a read
 * with those of the naive model. Not thread-safe.
 */
final class Outcomes {
  private final NaiveModel model = new NaiveModel(Bounds.STANDARD);

  long revision() {
    return model.revision();
  }

  long lastGap() {
    return model.lastGap();
  }

  boolean hasSkipped(long revision) {
    return model.hasSkipped(revision);
  }

  long compactedRevision() {
    return model.compactedRevision();
  }

  /** Whether this session was opened and has not ended. */
  boolean isSessionOpen(long session) {
    return model.isSessionOpen(session);
  }

  @Nullable FenceState fence(String name) {
    return model.fence(name);
  }

  /** The tokens of all holders of a lock. */
  List<Long> tokens(String lock) {
    return model.tokens(lock);
  }

  boolean hasLease(long lease) {
    return model.hasLease(lease);
  }

  /** An entry without a command is applied. */
  void pass(Entry entry) {
    entry
        .gapMillis()
        .ifPresentOrElse(
            millis -> model.leaveGap(entry.hlc(), millis), () -> model.pass(entry.hlc()));
    if (entry.kind() == EntryKind.MEMBERSHIP) {
      model.continueAt(MembershipCodec.decode(entry.payload()).featureLevel());
    }
  }

  /** The command of the entry is applied with this outcome. */
  void compare(Entry entry, Request request, Outcome outcome) {
    if (outcome instanceof Outcome.AnswerNotShort && request.answer() == Request.Answer.SHORT) {
      model.decline(entry.id(), entry.hlc(), request);
      return;
    }
    Request.Once once = request.once();
    boolean isRepeat = once != null && model.hasAnswered(once);
    Outcome expected = model.apply(entry.id(), entry.hlc(), request);
    String found = Descriptions.of(outcome);
    // The client of such an entry checks the pairs that it has left out.
    boolean isOutline =
        request.room().inlineBytes() > 0 && found.equals(Descriptions.of(outlineOf(expected)));
    if (!isOutline && !found.equals(Descriptions.of(expected))) {
      throw new Violation(
          isRepeat ? Oracle.EXACTLY_ONCE : broken(expected, outcome),
          "entry %s: %s gives '%s', but the model gives '%s'"
              .formatted(
                  entry.id(), Describe.of(request), Describe.of(outcome), Describe.of(expected)));
    }
  }

  /** Whether the answer is correct for the state of this revision. */
  boolean isRight(long revision, Query query, Query.Answer answer) {
    return Descriptions.of(answer).equals(Descriptions.of(model.stateOf(revision, query)));
  }

  private static Outcome outlineOf(Outcome outcome) {
    return switch (outcome) {
      case Outcome.PutDone(var revision, var hlc, _) -> new Outcome.PutDone(revision, hlc, null);
      case Outcome.DeleteDone(var revision, var hlc, var deleted, _) ->
          new Outcome.DeleteDone(revision, hlc, deleted, List.of());
      case Outcome.TxnDone(var root, var hlc, var dialect, var leaseEnded) ->
          new Outcome.TxnDone((StepResult.Chosen) root.outline(), hlc, dialect, leaseEnded);
      default -> outcome;
    };
  }

  /** The oracle that an unexpected outcome violates. */
  private static Oracle broken(Outcome expected, Outcome outcome) {
    if (expected instanceof Outcome.NoSuchSession || outcome instanceof Outcome.NoSuchSession) {
      return Oracle.EXACTLY_ONCE;
    }
    if (isFencing(expected) || isFencing(outcome)) {
      return Oracle.FENCED_WRITES;
    }
    if (hlcOf(expected) != hlcOf(outcome)) {
      return Oracle.TIMESTAMP_ORDER;
    }
    if (expected instanceof Granted && outcome instanceof Granted) {
      return Oracle.FENCE_TOKENS;
    }
    return revisionOf(expected) == revisionOf(outcome) ? Oracle.STATE_MODEL : Oracle.REVISION_ORDER;
  }

  private static boolean isFencing(Outcome outcome) {
    return outcome instanceof Fenced
        || outcome instanceof Unguarded
        || outcome instanceof Outcome.NotHolder;
  }

  /** The revision in the outcome; 0 for none. */
  private static long revisionOf(Outcome outcome) {
    return switch (outcome) {
      case Outcome.PutDone done -> done.revision();
      case Outcome.DeleteDone done -> done.revision();

      case Outcome.TxnDone done -> done.root().revision();
      case Outcome.Released done -> done.revision();
      case Outcome.ExternalDeclared done -> done.revision();
      case Outcome.Protected done -> done.revision();
      case Outcome.Unprotected done -> done.revision();
      default -> 0;
    };
  }

  /** The timestamp in the outcome; 0 for none. */
  private static long hlcOf(Outcome outcome) {
    return switch (outcome) {
      case Outcome.PutDone done -> done.hlc();
      case Outcome.DeleteDone done -> done.hlc();
      case Outcome.TxnDone done -> done.hlc();
      case Outcome.Released done -> done.hlc();
      case Granted done -> done.hlc();
      default -> 0;
    };
  }
}
