package dev.palisade.raft.replica;

/**
 * A command that the leader of one term may have appended, at most once. Its replica finds the
 * outcome in its own log, whatever happens to that leader: either it applies the entry, or it
 * applies an entry of a later term first, after which none of an earlier term can follow. At most
 * one of the methods is called, once. They must not block.
 *
 * @param <R> the state machine's result
 */
public interface AwaitedEntry<R> {
  /** This replica has applied it, with this result. Called by the applying thread. */
  void applied(R result);

  /** It was not applied and never will be. */
  void lost();

  /** This replica stops, or a snapshot replaces entries among which it may be. */
  void untraceable();
}
