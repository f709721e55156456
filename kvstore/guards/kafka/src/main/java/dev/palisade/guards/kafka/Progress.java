package dev.palisade.guards.kafka;

import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * How far a consumer is in a partition, and what is known about the tokens from there on.
 *
 * <p>For each offset from {@link #nextOffset} to {@link #knownUntil}, both included, the highest
 * token before it is known. Only records at such offsets are judged.
 */
final class Progress {
  /** The offsets from {@code nextOffset} on at which the highest token rises, and to what. */
  private final NavigableMap<Long, Long> rises = new TreeMap<>();

  private long nextOffset;
  private long token;
  private long knownUntil;
  private boolean hasKeylessRecord;

  /** No record before this offset has a higher token than this one. */
  Progress(long nextOffset, long token) {
    this.nextOffset = nextOffset;
    this.token = token;
    this.knownUntil = nextOffset;
  }

  /** The offset after the last record that was judged. */
  long nextOffset() {
    return nextOffset;
  }

  /** The highest token before {@link #nextOffset}. */
  long token() {
    return token;
  }

  /** The first offset whose token is unknown. */
  long knownUntil() {
    return knownUntil;
  }

  boolean canJudge(long offset) {
    return nextOffset <= offset && offset <= knownUntil;
  }

  /** Moves past a record that can be judged, and returns the highest token up to and with it. */
  long pass(long offset, long tokenOfRecord) {
    Map<Long, Long> passed = rises.headMap(offset, true);
    passed.values().forEach(rise -> token = Math.max(token, rise));
    passed.clear();
    token = Math.max(token, tokenOfRecord);
    nextOffset = offset + 1;
    knownUntil = Math.max(knownUntil, nextOffset);
    return token;
  }

  /** Takes the tokens, by offset, of the records from {@link #knownUntil} to another offset. */
  void learn(NavigableMap<Long, Long> tokens, long toExclusive) {
    rises.putAll(tokens.headMap(toExclusive));
    knownUntil = toExclusive;
  }

  /** Whether a record without a key was read before {@link #knownUntil}. */
  boolean hasKeylessRecord() {
    return hasKeylessRecord;
  }

  void noteKeylessRecord() {
    hasKeylessRecord = true;
  }
}
