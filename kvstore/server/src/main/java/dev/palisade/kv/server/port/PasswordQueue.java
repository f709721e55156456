package dev.palisade.kv.server.port;

import dev.palisade.raft.QueueUse;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The passwords that wait to be checked. Networks take turns, and those with the fewest wrong
 * passwords go first: a stranger who tries many passwords delays only their own network, and there
 * most of all the names that they try. Thread-safe.
 */
final class PasswordQueue {
  /** One for each connection of a port, and few enough to leave most open calls to others. */
  static final int MOST_WAITING = 1_024;

  private static final int MOST_REMEMBERED = 4_096;

  /** No principal has a longer name. */
  private static final int MOST_NAME_CHARACTERS = 128;

  /** After this time, a wrong password counts half. */
  private static final long HALF_LIFE_NANOS = TimeUnit.MINUTES.toNanos(1);

  /**
   * A password to check.
   *
   * @param network where it comes from; see {@link ClientConnection#network}
   * @param refusal runs instead of the work if too many others wait
   */
  record Check(String network, String name, Runnable work, Runnable refusal) {}

  /** A name in a network, or with a null name the whole network. */
  private record Origin(String network, @Nullable String name) {
    /** With the beginning of the name only: strangers decide how long it is. */
    static Origin of(String network, String name) {
      return new Origin(network, name.substring(0, Math.min(name.length(), MOST_NAME_CHARACTERS)));
    }
  }

  private record Failures(long count, long atNanos) {}

  /** By network; the network that was served last is at the end. */
  private final LinkedHashMap<String, ArrayDeque<Check>> waiting = new LinkedHashMap<>();

  private int size;

  /** Wrong passwords; the latest is at the end. */
  private final LinkedHashMap<Origin, Failures> failures = new LinkedHashMap<>();

  /**
   * Adds a check.
   *
   * @return the one that has no room: this one, or one of a network with more checks or failures;
   *     null if there is room for all
   */
  synchronized @Nullable Check add(Check check, long nowNanos) {
    waiting.computeIfAbsent(check.network(), _ -> new ArrayDeque<>()).addLast(check);
    size++;
    if (size <= MOST_WAITING) {
      return null;
    }
    Check last =
        Collections.max(of(greediest(check.network(), nowNanos)).reversed(), byName(nowNanos));
    remove(last);
    return last;
  }

  /** Takes the check whose turn it is; null if none waits. */
  synchronized @Nullable Check next(long nowNanos) {
    if (waiting.isEmpty()) {
      return null;
    }
    String first = Collections.min(waiting.keySet(), byNetwork(nowNanos));
    Check next = Collections.min(of(first), byName(nowNanos));
    remove(next);
    ArrayDeque<Check> others = waiting.remove(first);
    if (others != null) {
      waiting.put(first, others);
    }
    return next;
  }

  synchronized QueueUse use() {
    return new QueueUse("passwords", size, MOST_WAITING);
  }

  /** The password was wrong. */
  synchronized void failed(String network, String name, long nowNanos) {
    for (Origin origin : List.of(new Origin(network, null), Origin.of(network, name))) {
      failures.putLast(origin, new Failures(failuresOf(origin, nowNanos) + 1, nowNanos));
      if (failures.size() > MOST_REMEMBERED) {
        failures.pollFirstEntry();
      }
    }
  }

  /** Does nothing if it no longer waits. */
  synchronized void remove(Check check) {
    ArrayDeque<Check> ofNetwork = waiting.get(check.network());
    if (ofNetwork != null && ofNetwork.removeIf(each -> each == check)) {
      size--;
      if (ofNetwork.isEmpty()) {
        waiting.remove(check.network());
      }
    }
  }

  /** The network with the most checks; among several, the one with the most failures. */
  private String greediest(String newcomer, long nowNanos) {
    return Collections.max(
        waiting.keySet(),
        Comparator.<String>comparingInt(network -> of(network).size())
            .thenComparing(byNetwork(nowNanos))
            .thenComparing(newcomer::equals));
  }

  private Comparator<String> byNetwork(long nowNanos) {
    return Comparator.comparingLong(network -> failuresOf(new Origin(network, null), nowNanos));
  }

  private Comparator<Check> byName(long nowNanos) {
    return Comparator.comparingLong(
        check -> failuresOf(Origin.of(check.network(), check.name()), nowNanos));
  }

  /** The checks of a network that has some. */
  private ArrayDeque<Check> of(String network) {
    return Objects.requireNonNull(waiting.get(network));
  }

  private long failuresOf(Origin key, long nowNanos) {
    Failures found = failures.get(key);
    return found == null
        ? 0
        : found.count() >> Math.min(62, (nowNanos - found.atNanos()) / HALF_LIFE_NANOS);
  }
}
