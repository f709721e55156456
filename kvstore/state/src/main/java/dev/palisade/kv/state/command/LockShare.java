package dev.palisade.kv.state.command;

/**
 * How a place in a lock shares it with other holders.
 *
 * @param permits how many it takes, at least 1; 0 unless the mode is PERMITS
 * @param limit the place is granted once it and all holders together take at most this many
 *     permits; 0 unless the mode is PERMITS
 */
public record LockShare(Mode mode, long permits, long limit) {
  public static final LockShare EXCLUSIVE = new LockShare(Mode.EXCLUSIVE, 0, 0);
  public static final LockShare SHARED = new LockShare(Mode.SHARED, 0, 0);

  /** Codes are on disk: never reorder. */
  public enum Mode {
    /** One holder. */
    EXCLUSIVE,
    /** Any number of holders. */
    SHARED,
    /** A semaphore. */
    PERMITS
  }

  /** Whether it can join holders with this mode who take this many permits. */
  public boolean fitsBeside(Mode others, long takenPermits) {
    return mode == others
        && switch (mode) {
          case EXCLUSIVE -> false;
          case SHARED -> true;
          case PERMITS -> permits <= limit - takenPermits;
        };
  }

  public void write(PayloadWriter writer) {
    writer.number8(Codes.of(mode));
    writer.varint(permits);
    writer.varint(limit);
  }

  public static LockShare read(PayloadReader reader) {
    return new LockShare(Codes.lockMode(reader), reader.varint(), reader.varint());
  }
}
