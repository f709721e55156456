package dev.palisade.kv.edge.node;

/**
 * Runs all work that sends to clients, one task after another: on a thread of its own in
 * production, in a turn of the node in the simulator. Called from any thread; must not block or
 * throw.
 */
public interface ClientTurns {
  /** Adds work for the next turn. */
  void add(Runnable work);

  /** Requests a turn, which does all collected work in order. */
  void run();
}
