package dev.palisade.client.internal.transport;

import dev.palisade.client.internal.engine.Platform;

/**
 * Threads that all clients share, and that end with the last of them. A thread that stayed would
 * keep an undeployed application in memory. Thread-safe.
 */
public final class SharedThreads {
  private static final String NAME = "palisade-shared";

  private static volatile JvmPlatform threads = new JvmPlatform(NAME);
  private static int users;

  private SharedThreads() {}

  /** Runs tasks, also after the last user has left. */
  public static Platform get() {
    return threads;
  }

  static synchronized void acquire() {
    if (users++ == 0) {
      threads = new JvmPlatform(NAME);
    }
  }

  static void release() {
    JvmPlatform last;
    synchronized (SharedThreads.class) {
      if (--users > 0) {
        return;
      }
      last = threads;
    }
    last.close();
  }
}
