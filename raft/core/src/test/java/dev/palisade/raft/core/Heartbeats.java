package dev.palisade.raft.core;

import dev.palisade.raft.EntryId;

/** Heartbeats for tests that do not care about the terms of their entries. */
public final class Heartbeats {
  private Heartbeats() {}

  /** Of a leader whose log starts after the commit index. */
  public static Message.Heartbeat of(long term, long commitIndex, long round) {
    EntryId entry = new EntryId(commitIndex, 0);
    return new Message.Heartbeat(term, commitIndex, round, entry, entry);
  }
}
