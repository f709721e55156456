package dev.palisade.kv.state.keys;

import dev.palisade.kv.state.store.AppliedPosition;

/**
 * Makes the revisions of the current command. Most commands make one at most. One that passes on a
 * lock makes another for each new holder, because a token is the revision that minted it. They all
 * have the timestamp of the entry, so that a read at a time sees all of them or none. Not
 * thread-safe.
 */
public final class Revisions {
  private final AppliedPosition position;
  private final RevisionLog log;
  private long hlc;

  public Revisions(AppliedPosition position, RevisionLog log) {
    this.position = position;
    this.log = log;
  }

  /** Begins a command; its revisions get this timestamp. */
  public void begin(long entryHlc) {
    hlc = entryHlc;
  }

  /** The timestamp of the current command. */
  public long hlc() {
    return hlc;
  }

  /** The newest revision. */
  public long newest() {
    return position.revision;
  }

  /** Begins a revision that changes no key. */
  public long next() {
    long revision = nextWithKeys();
    log.mark(revision, hlc);
    return revision;
  }

  /** Begins a revision; the caller logs the keys that it changes. */
  public long nextWithKeys() {
    position.revision++;
    return position.revision;
  }
}
