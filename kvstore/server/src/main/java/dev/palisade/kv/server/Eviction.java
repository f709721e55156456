package dev.palisade.kv.server;

import dev.palisade.kv.server.FenceCommand.Answer;
import dev.palisade.proto.kv.KeyValue;
import dev.palisade.raft.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * The state of an eviction, as its key shows it: one line for the state, then the reason, then what
 * the command printed. Operators read it with {@code palisade get}.
 *
 * @param state {@code decided}, {@code called by nX}, {@code failed …} or {@code answered …}
 */
record Eviction(NodeId node, String state, String reason) {
  private static final String CALLED = "called by ";
  private static final String ANSWERED = "answered ";

  /** Null if the key is not that of an eviction. */
  static @Nullable Eviction parse(KeyValue pair) {
    String id = pair.getKey().toStringUtf8().substring(EvictionHook.PREFIX.length());
    if (!id.matches("[1-9][0-9]{0,8}")) {
      return null;
    }
    String[] lines = pair.getValue().toStringUtf8().split("\n", 3);
    return new Eviction(
        new NodeId(Integer.parseInt(id)), lines[0], lines.length > 1 ? lines[1] : "");
  }

  /** The value with which an eviction begins. */
  static String decided(String reason) {
    return "decided\n" + reason;
  }

  boolean isCalled() {
    return state.startsWith(CALLED);
  }

  boolean isAnswered() {
    return state.startsWith(ANSWERED);
  }

  /** The value once this node has decided to call the command. */
  String called(NodeId by) {
    return CALLED + by + "\n" + reason;
  }

  /** The value after the command has ended. A failure is tried again. */
  String answered(Answer answer) {
    return (answer.isDone() ? ANSWERED : "failed ")
        + "with exit code "
        + answer.exitCode()
        + "\n"
        + reason
        + "\n"
        + answer.output();
  }
}
