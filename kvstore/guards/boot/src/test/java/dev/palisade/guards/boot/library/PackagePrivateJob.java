package dev.palisade.guards.boot.library;

import dev.palisade.guards.boot.FencedLeader;

/** A subclass in another package cannot override its method, and so neither can a proxy of it. */
public class PackagePrivateJob {
  @FencedLeader("job")
  void work() {}
}
