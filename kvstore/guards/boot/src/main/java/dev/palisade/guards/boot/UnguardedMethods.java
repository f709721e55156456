package dev.palisade.guards.boot;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Decides whether an application starts with a method that nothing guards. Thread-safe. */
final class UnguardedMethods {
  static final String PROPERTY = "palisade.allow-unguarded";

  private static final Logger LOG = System.getLogger(FencedLeaders.class.getName());

  private final boolean areAllowed;
  private final Set<String> warned = ConcurrentHashMap.newKeySet();

  UnguardedMethods(boolean areAllowed) {
    this.areAllowed = areAllowed;
  }

  boolean areAllowed() {
    return areAllowed;
  }

  /** Throws, or only warns if the application allows such methods. */
  void report(String problem) {
    if (!areAllowed) {
      throw new IllegalStateException(
          problem + ". To let it run on every instance, set " + PROPERTY + "=true");
    }
    String warning = problem + ". It runs on every instance, because " + PROPERTY + " is true";
    if (warned.add(warning)) {
      LOG.log(Level.WARNING, warning);
    }
  }
}
