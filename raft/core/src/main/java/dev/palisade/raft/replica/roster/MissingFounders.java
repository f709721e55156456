package dev.palisade.raft.replica.roster;

import java.util.Collection;
import java.util.stream.Collectors;

/** What an empty node tells its operator while it waits for founders, by id or by address. */
public final class MissingFounders {
  private MissingFounders() {}

  public static String describe(Collection<?> missing) {
    return "waiting for %s: empty nodes found a cluster only when every founder has said that it is empty. Start every founder. If this cluster has run before, mount the volumes of the empty nodes. If it is new, you can also found it with fewer members, and add the others later"
        .formatted(missing.stream().map(String::valueOf).collect(Collectors.joining(", ")));
  }
}
