package dev.palisade.raft;

import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * The decision that a removed node must be stopped from outside, and how far that has come. It
 * enters the {@link Membership} in the change that removes the node, so it exists exactly if that
 * change took place.
 *
 * @param reason one line for the fence command; empty once the node is stopped
 * @param caller the node that calls the fence command; null until a leader has taken that on
 * @param number higher than that of every earlier eviction; 0 until there is a caller
 * @param isStopped whether the fence command has succeeded
 */
public record Eviction(
    NodeId node, String reason, @Nullable NodeId caller, long number, boolean isStopped) {
  /** The limit of a reason, in UTF-8. */
  public static final int MOST_REASON_BYTES = 1_000;

  public Eviction {
    if (reason.getBytes(StandardCharsets.UTF_8).length > MOST_REASON_BYTES) {
      throw new IllegalArgumentException(
          "the reason to evict " + node + " exceeds " + MOST_REASON_BYTES + " bytes");
    }
    if (caller == null ? number != 0 || isStopped : number < 1) {
      throw new IllegalArgumentException(
          "the eviction of " + node + " has the caller " + caller + " and the number " + number);
    }
  }

  /** A new eviction. No text prevents it: the reason is made one line, and cut if it is long. */
  public static Eviction decided(NodeId node, String reason) {
    StringBuilder line = new StringBuilder();
    int bytes = 0;
    for (int each : reason.codePoints().toArray()) {
      String next = Character.isISOControl(each) ? " " : Character.toString(each);
      byte[] encoded = next.getBytes(StandardCharsets.UTF_8);
      bytes += encoded.length;
      if (bytes > MOST_REASON_BYTES) {
        break;
      }
      line.append(new String(encoded, StandardCharsets.UTF_8));
    }
    return new Eviction(node, line.toString(), null, 0, false);
  }

  /** With this caller. Only the first caller gives it a number. */
  public Eviction calledBy(NodeId next, long unusedNumber) {
    return new Eviction(node, reason, next, caller == null ? unusedNumber : number, false);
  }

  /** After the fence command has succeeded. */
  public Eviction stopped() {
    return new Eviction(node, "", caller, number, true);
  }

  @Override
  public String toString() {
    return node + (isStopped ? " stopped" : caller == null ? " decided" : " called by " + caller);
  }
}
