package dev.palisade.kv.edge.admission;

import dev.palisade.kv.access.Proof;
import dev.palisade.kv.state.command.Command;
import dev.palisade.raft.Eviction;
import dev.palisade.raft.NodeId;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The first half of an eviction by a program of 0.1.0, which puts {@code decided} and the reason
 * into the key {@code palisade/evictions/ID} and then asks for an ordinary removal. The key decides
 * nothing: it outlasts a refusal, and others can write it. The leader remembers the put with its
 * connection instead, for the next removal of that node by the same caller.
 */
public record AnnouncedEviction(Eviction eviction, Proof proof, long atNanos) {
  /** The keys that show evictions begin like this. */
  public static final String PREFIX = "palisade/evictions/";

  private static final byte[] PREFIX_BYTES = PREFIX.getBytes(StandardCharsets.UTF_8);
  private static final String DECIDED = "decided\n";

  /** Between the two halves, the program may wait for the status of nodes that hang. */
  private static final long VALID_NANOS = 60_000_000_000L;

  /** What this command announces; null for nothing. */
  public static @Nullable AnnouncedEviction of(Command command, Proof proof, long nowNanos) {
    int length = PREFIX_BYTES.length;
    if (!(command instanceof Command.Put put)
        || put.key().length <= length
        || !Arrays.equals(put.key(), 0, length, PREFIX_BYTES, 0, length)) {
      return null;
    }
    String id = new String(put.key(), StandardCharsets.UTF_8).substring(length);
    int valueBytes = Math.min(put.value().length, 2 * Eviction.MOST_REASON_BYTES);
    String value = new String(put.value(), 0, valueBytes, StandardCharsets.UTF_8);
    if (!id.matches("[1-9][0-9]{0,8}") || !value.startsWith(DECIDED)) {
      return null;
    }
    NodeId node = new NodeId(Integer.parseInt(id));
    return new AnnouncedEviction(
        Eviction.decided(node, value.substring(DECIDED.length())), proof, nowNanos);
  }

  /** Whether a removal of this node that this caller asks for now is the second half. */
  boolean isFor(int node, Proof caller, long nowNanos) {
    return eviction.node().value() == node
        && proof.equals(caller)
        && nowNanos - atNanos < VALID_NANOS;
  }
}
