package dev.palisade.kv.state.command;

/**
 * Limits what clients can make the state machine store besides keys and values. All replicas of a
 * cluster must use the same numbers, or they diverge. Only the state decides whether a limit is
 * reached, so a replica that restarts or restores a snapshot decides the same. The state machine
 * refuses commands beyond a limit.
 *
 * @param sessions open at once
 * @param sessionAnswerBytes a session that keeps more unacknowledged answers than this is refused
 *     until it acknowledges some
 * @param totalAnswerBytes once all sessions together keep more, only sessions without kept answers
 *     can continue
 * @param answers the same for the number of kept answers
 * @param fences the limit of fences, and also of protected prefixes
 * @param protectionBytes of all protected prefixes, each counted as {@code Protections.costOf}
 * @param leases the limit of leases
 * @param placeBytes of all places in locks, each counted as {@code Place.costBytes}
 * @param handovers locks that one command may grant to those who wait; later ones grant the others
 * @param rules what else differs between the programs that wrote a log
 * @param sweptChanges the most changes whose versions one entry of a compaction drops
 */
public record Bounds(
    int sessions,
    long sessionAnswerBytes,
    long totalAnswerBytes,
    int answers,
    int fences,
    long protectionBytes,
    int leases,
    long placeBytes,
    int handovers,
    Rules rules,
    int sweptChanges) {
  /** The program whose rules give a log its meaning. */
  public enum Rules {
    CURRENT,
    /**
     * That of state format 2. It drops the least recently used sessions instead of refusing, and
     * does not limit how many keys a transaction reads, how many bytes it compares, or how long
     * deleted keys are together.
     */
    FORMAT_2
  }

  /** Each rewrites the history of its fence, up to 20 KiB. */
  private static final int STANDARD_HANDOVERS = 1_000;

  /** Another number needs a new feature level. */
  public static final int STANDARD_SWEPT_CHANGES = 1_000;

  /** The limits of a cluster. docs/operate/sizing.md lists how much heap they allow. */
  public static final Bounds STANDARD =
      new Bounds(
          10_000,
          8 << 20,
          64 << 20,
          24_576,
          100_000,
          4 << 20,
          100_000,
          8 << 20,
          STANDARD_HANDOVERS);

  /** For the log of a converted state, when it is applied outside of a cluster. */
  public static final Bounds FORMAT_2 =
      new Bounds(
          10_000,
          8 << 20,
          64 << 20,
          Integer.MAX_VALUE,
          100_000,
          Long.MAX_VALUE,
          0,
          0,
          STANDARD_HANDOVERS,
          Rules.FORMAT_2);

  /** With the standard steps of a compaction. */
  public Bounds(
      int sessions,
      long sessionAnswerBytes,
      long totalAnswerBytes,
      int answers,
      int fences,
      long protectionBytes,
      int leases,
      long placeBytes,
      int handovers,
      Rules rules) {
    this(
        sessions,
        sessionAnswerBytes,
        totalAnswerBytes,
        answers,
        fences,
        protectionBytes,
        leases,
        placeBytes,
        handovers,
        rules,
        STANDARD_SWEPT_CHANGES);
  }

  /** Uses the current rules. */
  public Bounds(
      int sessions,
      long sessionAnswerBytes,
      long totalAnswerBytes,
      int answers,
      int fences,
      long protectionBytes,
      int leases,
      long placeBytes,
      int handovers) {
    this(
        sessions,
        sessionAnswerBytes,
        totalAnswerBytes,
        answers,
        fences,
        protectionBytes,
        leases,
        placeBytes,
        handovers,
        Rules.CURRENT);
  }

  public Bounds withSweptChanges(int changes) {
    return new Bounds(
        sessions,
        sessionAnswerBytes,
        totalAnswerBytes,
        answers,
        fences,
        protectionBytes,
        leases,
        placeBytes,
        handovers,
        rules,
        changes);
  }
}
