package dev.palisade.kv.model;

import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Step;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** The revisions of {@link NaiveModel}, with the gaps of a store that was never restored. */
final class NaiveRevisions {
  private static final long LINE_SINCE = Instant.parse("2026-01-01T00:00:00Z").toEpochMilli();

  /** The timestamp of each revision that exists; nothing happened at 0 and 1. */
  private final TreeMap<Long, Long> hlcs = new TreeMap<>();

  private long lastGap;
  private long identity;

  NaiveRevisions() {
    hlcs.put(0L, 0L);
    hlcs.put(1L, 0L);
  }

  long newest() {
    return hlcs.lastKey();
  }

  long next(long hlc) {
    hlcs.put(newest() + 1, hlc);
    return newest();
  }

  long hlcOf(long revision) {
    return Objects.requireNonNull(hlcs.floorEntry(revision)).getValue();
  }

  long lastUpTo(long revision) {
    return Objects.requireNonNullElse(hlcs.floorKey(revision), revision);
  }

  long firstFrom(long revision) {
    return Objects.requireNonNullElse(hlcs.ceilingKey(revision), revision);
  }

  /** The last revision with this timestamp or an earlier one. */
  long lastAt(long hlc) {
    long last = 1;
    for (Map.Entry<Long, Long> each : hlcs.entrySet()) {
      last = Long.compareUnsigned(each.getValue(), hlc) <= 0 ? each.getKey() : last;
    }
    return last;
  }

  long skipped() {
    return newest() + 1 - hlcs.size();
  }

  long lastGap() {
    return lastGap;
  }

  void identify(long hlc) {
    identity = identity == 0 ? hlc : identity;
  }

  void leaveGap(long wallMillis, long hlc) {
    if (newest() > 1 || millisOf(hlc) - millisOf(identity) > 60_000) {
      lastGap = Math.max(newest() + 10_000, lineAt(wallMillis));
      hlcs.put(lastGap, hlc);
    }
  }

  void leaveGapIfFirstToken(Command command, long hlc) {
    if (lastGap == 0 && isAboutTokens(command) && lineAt(millisOf(hlc)) > newest() + 1) {
      lastGap = lineAt(millisOf(hlc));
      hlcs.put(lastGap, hlc);
    }
  }

  private static long millisOf(long hlc) {
    return hlc >>> 16;
  }

  private static long lineAt(long wallMillis) {
    long line = (1L << 40) + 100 * (wallMillis - LINE_SINCE);
    return line + (1L << 40) < 100_000_000_000_000L ? line : 0;
  }

  private static boolean isAboutTokens(Command command) {
    return switch (command) {
      case Command.Grant _, Command.Acquire _, Command.SpareAcquire _, Command.ProtectByLock _ ->
          true;
      case Command.Write write ->
          write.root().allSteps().stream()
              .anyMatch(step -> step instanceof Step.TakeFence || isKeyOfALock(step));
      default -> false;
    };
  }

  private static boolean isKeyOfALock(Step step) {
    if (!(step instanceof Step.Put put) || !(put.lease() instanceof Long lease) || lease == 0) {
      return false;
    }
    String key = new String(put.key(), StandardCharsets.ISO_8859_1);
    return NaiveQueues.endsWithLease(put.key(), lease)
        || key.startsWith("/locks/")
        || key.endsWith("/leader");
  }
}
