package dev.palisade.raft.replica.bootstrap;

/** What a {@link Newcomer} does next. */
public sealed interface Decision {
  /** It goes on asking. */
  record Wait() implements Decision {}

  /** It records this identity, and starts. */
  record Start(Identity identity) implements Decision {}

  /** It restores this archive, and then founds a cluster with that state. */
  record Restore(String archive) implements Decision {}

  /** It stops, and records nothing: it may try again once it has been added as a new member. */
  record Refuse(String why) implements Decision {}
}
