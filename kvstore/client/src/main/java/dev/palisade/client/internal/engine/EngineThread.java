package dev.palisade.client.internal.engine;

import org.jspecify.annotations.Nullable;

/** A {@link ClientEngine} and the thread that runs it. Every thread of a client may call it. */
public interface EngineThread {
  /** Sends the call, and ends it by its deadline. */
  void submit(Call call);

  /** Runs a task on this thread, after earlier ones. Returns false if the thread has ended. */
  boolean offer(Runnable task);

  /** The timers of this thread. */
  Timers timers();

  /** Whether the caller is this thread, which must never wait for an answer. */
  boolean isCurrent();

  /**
   * What this process last threw when it opened a connection; null if a node has answered since.
   */
  default @Nullable Throwable openFailure() {
    return null;
  }

  /** Ends every call, and then the thread. */
  void close();
}
