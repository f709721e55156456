package dev.palisade.checker.history.internal;

import dev.palisade.checker.history.History;
import dev.palisade.checker.history.NotUnderstoodException;
import dev.palisade.checker.history.Op;
import dev.palisade.checker.history.OpType;
import dev.palisade.checker.value.Tagged;
import dev.palisade.checker.value.internal.Edn;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Histories of many objects with values {@code [key value]}, as Jepsen's independent workloads
 * write them.
 */
public final class KeyedValues {
  private static final int PAIR = 2;

  /** What a read of a versioned register asks for. */
  private static final List<@Nullable Object> NOTHING_WITH_A_VERSION = Arrays.asList(null, null);

  private KeyedValues() {}

  /**
   * Separates keys and values, if no other reading of the history is possible: no event has a
   * separate key, every value is a pair whose key is the same in the invocation and the completion,
   * and either some call with {@code [key nil]} or {@code [key [nil nil]]} is answered, or some
   * {@code cas} has the value {@code [key [from to]]}. Otherwise empty. The value of a completion
   * that is not {@code ok} does not count: it may be lost, or replaced by an error.
   */
  public static Optional<History> detect(History history) {
    boolean isMeant = false;
    for (int at = 0; at < history.size(); at++) {
      if (history.key(at) != null || !isPair(history, at)) {
        return Optional.empty();
      }
      isMeant |= history.type(at) == OpType.INVOKE && showsKey(history, at);
    }
    return isMeant ? Optional.of(split(history)) : Optional.empty();
  }

  /**
   * Separates keys and values.
   *
   * @throws NotUnderstoodException if a value is not a pair, or its key differs from the
   *     invocation's
   */
  public static History split(History history) {
    History.Builder keyed = History.builderLike(history);
    for (int at = 0; at < history.size(); at++) {
      if (!isPair(history, at)) {
        throw new NotUnderstoodException(
            history.line(at),
            "value "
                + Edn.of(history.value(at))
                + " is not a pair of a key and a value, or has another key than its invocation");
      }
      keyed.add(history.line(at), apart(history, at));
    }
    return keyed.build();
  }

  private static Op apart(History history, int at) {
    Op op = history.op(at);
    int invoked = op.type() == OpType.INVOKE ? at : history.partner(at);
    Object key = part(history, invoked, 0);
    boolean lost = key == null || !key.equals(part(history, at, 0));
    return new Op(
        op.index(),
        op.process(),
        op.type(),
        op.f(),
        key,
        lost ? null : part(history, at, 1),
        op.timeNanos(),
        op.extra());
  }

  /** Whether the value is a pair with the key of the invocation, or does not count. */
  private static boolean isPair(History history, int at) {
    boolean begins = history.type(at) == OpType.INVOKE;
    if (!begins && history.type(at) != OpType.OK) {
      return true;
    }
    Object key = part(history, at, 0);
    return key != null && (begins || key.equals(part(history, history.partner(at), 0)));
  }

  private static boolean showsKey(History history, int at) {
    int end = history.partner(at);
    if (history.f(at).equals("cas")) {
      return part(history, at, 1) instanceof List<?> swap && swap.size() == PAIR;
    }
    Object asked = part(history, at, 1);
    boolean asksOnly = asked == null || asked.equals(NOTHING_WITH_A_VERSION);
    return asksOnly && end != History.NONE && history.type(end) == OpType.OK;
  }

  private static @Nullable Object part(History history, int at, int index) {
    // Some versions of Jepsen print such a pair with a tag.
    return Tagged.untagged(history.value(at)) instanceof List<?> pair && pair.size() == PAIR
        ? pair.get(index)
        : null;
  }
}
