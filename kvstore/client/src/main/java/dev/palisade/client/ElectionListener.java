package dev.palisade.client;

/**
 * Receives the events of one candidate. Its methods are called one after the other, on a thread for
 * such listeners. Start and stop the work on another thread: while {@link #onElected} runs, {@link
 * #onRevoked} cannot be called. What a method throws goes to the thread's handler of uncaught
 * exceptions.
 */
public interface ElectionListener {
  /** This candidate leads. Every write that only the leader may make carries the token. */
  void onElected(FenceToken token);

  /**
   * This candidate no longer leads, or may soon lose leadership. It joins the queue again when this
   * method has returned. A client that closes waits up to 5 s for this method before it lets the
   * next candidate lead.
   */
  void onRevoked(LossReason reason);

  /**
   * The store refuses this candidate permanently, for example because its name is invalid or its
   * roles do not allow it. The candidate has left the election. If the store has only reached a
   * limit, for example of leases, the candidate does not leave: it tries again every 2 s.
   *
   * <p>By default, it logs an error.
   */
  default void onRefused(RefusedException refusal) {
    Callbacks.log().log(
        System.Logger.Level.ERROR,
        "a candidate has left its election, because the store refuses it: " + refusal.getMessage());
  }
}
