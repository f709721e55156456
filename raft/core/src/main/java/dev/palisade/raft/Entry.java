package dev.palisade.raft;

import java.nio.ByteBuffer;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * One log entry with its content.
 *
 * @param id its index and term
 * @param kind what the payload is
 * @param hlc the hybrid logical timestamp that the leader stamped at proposal (48 bits of
 *     milliseconds, 16 of counter)
 * @param payload the content, read-only; a reader that moves the position must duplicate it first
 * @param origin of a command; null if it names none
 */
public record Entry(
    EntryId id, EntryKind kind, long hlc, ByteBuffer payload, @Nullable Origin origin) {
  /** An entry without an origin. */
  public Entry(EntryId id, EntryKind kind, long hlc, ByteBuffer payload) {
    this(id, kind, hlc, payload, null);
  }

  /**
   * The leader's wall clock, if the entry has it: for {@link StateMachine#needsWallClock}, or
   * because timestamps are far ahead of it.
   */
  public OptionalLong wallMillis() {
    return kind == EntryKind.NO_OP && payload.remaining() == Long.BYTES
        ? OptionalLong.of(payload.duplicate().getLong())
        : OptionalLong.empty();
  }
}
