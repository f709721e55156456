package dev.palisade.raft.log.format;

import dev.palisade.raft.EntryId;
import dev.palisade.raft.HardState;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The state of a log at some position. Headers and marks contain it, so that a replay can begin
 * after deleted segments, and continue after damaged records:
 *
 * <pre>
 *  0  8  term
 *  8  4  vote: a node id, 0 for none
 * 12  4  zero
 * 16  8  index of the last entry
 * 24  8  its term
 * 32  8  highest timestamp of any entry
 * 40  8  index of the last acknowledged entry that was lost; 0 for none
 * 48  8  its term
 * </pre>
 *
 * @param last the last entry; {@link EntryId#ZERO} if there was none
 * @param hlcFloor the highest timestamp of any entry, including replaced ones
 * @param lostUpTo the last acknowledged entry of a log that lost its end to damage, until the log
 *     has caught up with it; {@link EntryId#ZERO} for none
 */
public record LogSummary(HardState hardState, EntryId last, long hlcFloor, EntryId lostUpTo) {
  public static final LogSummary NOTHING =
      new LogSummary(HardState.INITIAL, EntryId.ZERO, 0, EntryId.ZERO);

  static final int BYTES = 56;

  private static final int VOTE_AT = 8;
  private static final int LAST_AT = 16;
  private static final int HLC_AT = 32;
  private static final int LOST_UP_TO_AT = 40;

  void encode(ByteBuffer bytes, int at) {
    bytes.putLong(at, hardState.term());
    bytes.putInt(at + VOTE_AT, HardStateRecord.voteCode(hardState.vote()));
    encode(bytes, at + LAST_AT, last);
    bytes.putLong(at + HLC_AT, hlcFloor);
    encode(bytes, at + LOST_UP_TO_AT, lostUpTo);
  }

  /** Why an intact record or header cannot have this summary; null if it can. */
  static @Nullable String defect(ByteBuffer bytes, int at) {
    long signs = bytes.getInt(at + VOTE_AT) | bytes.getLong(at);
    for (int field = LAST_AT; field < BYTES; field += Long.BYTES) {
      signs |= bytes.getLong(at + field);
    }
    if (signs < 0) {
      return "a summary of the log with a negative number";
    }
    return isPossible(id(bytes, at + LAST_AT)) && isPossible(id(bytes, at + LOST_UP_TO_AT))
        ? null
        : "a summary of the log with a term for entry 0";
  }

  /** There is no entry 0, so only {@link EntryId#ZERO} has this index. */
  private static boolean isPossible(EntryId id) {
    return id.index() > 0 || id.term() == 0;
  }

  static LogSummary decode(ByteBuffer bytes, int at) {
    return new LogSummary(
        new HardState(bytes.getLong(at), HardStateRecord.vote(bytes.getInt(at + VOTE_AT))),
        id(bytes, at + LAST_AT),
        bytes.getLong(at + HLC_AT),
        id(bytes, at + LOST_UP_TO_AT));
  }

  /**
   * The lost entry that is still missing from a log that ends at {@code last}; none if the log has
   * caught up.
   */
  public static EntryId left(EntryId lostUpTo, EntryId last) {
    return last.isAtLeastAsUpToDateAs(lostUpTo) ? EntryId.ZERO : lostUpTo;
  }

  private static void encode(ByteBuffer bytes, int at, EntryId id) {
    bytes.putLong(at, id.index());
    bytes.putLong(at + Long.BYTES, id.term());
  }

  private static EntryId id(ByteBuffer bytes, int at) {
    return new EntryId(bytes.getLong(at), bytes.getLong(at + Long.BYTES));
  }
}
