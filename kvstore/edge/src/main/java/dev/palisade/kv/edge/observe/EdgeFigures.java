package dev.palisade.kv.edge.observe;

/**
 * What an edge holds now, and its limits, for observers.
 *
 * @param operations in flight
 * @param operationBytes of the operations in flight
 * @param waitingCalls calls that wait for a change of a lock
 * @param answerBytes of answers that clients have not read, and reserved for answers
 * @param pipeline what the operations cost that the replica works on; the limit adapts
 * @param waiting operations that wait to begin
 * @param watching the watches of clients
 * @param forwardedCalls sent to a leader since the start of the node; each attempt counts
 * @param callsOfFollowers taken from followers since then
 */
public record EdgeFigures(
    Share operations,
    Share operationBytes,
    Share waitingCalls,
    Share answerBytes,
    Share pipeline,
    long waiting,
    Watching watching,
    long forwardedCalls,
    long callsOfFollowers) {
  /**
   * How many watches are open.
   *
   * @param count the open ones, and their limit
   * @param lagging those of them that lack revisions
   * @param started all that have started since the start of the node
   * @param keyBytes the size of the keys that the open ones name
   */
  public record Watching(Share count, long lagging, long started, Share keyBytes) {
    /** How many are open. */
    public long open() {
      return count.used();
    }
  }

  /** How much of a limit is used. */
  public record Share(long used, long limit) {}
}
