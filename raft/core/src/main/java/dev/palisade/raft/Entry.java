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
  /** The first byte of a gap. On disk: never change. */
  private static final byte GAP = 1;

  private static final int GAP_BYTES = 1 + Long.BYTES;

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

  /** The majority's time, if the entry is a gap; see {@link StateMachine#needsGaps}. */
  public OptionalLong gapMillis() {
    return kind == EntryKind.NO_OP
            && payload.remaining() == GAP_BYTES
            && payload.get(payload.position()) == GAP
        ? OptionalLong.of(payload.getLong(payload.position() + 1))
        : OptionalLong.empty();
  }

  /** The payload of a {@link EntryKind#NO_OP} with these {@link #gapMillis}. */
  public static ByteBuffer gap(long wallMillis) {
    return ByteBuffer.allocate(GAP_BYTES).put(0, GAP).putLong(1, wallMillis);
  }
}
