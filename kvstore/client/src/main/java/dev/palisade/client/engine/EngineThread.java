package dev.palisade.client.engine;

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

  /** Ends every call, and then the thread. */
  void close();
}
