package dev.palisade.kv.server.port;

import dev.palisade.kv.access.Proof;
import dev.palisade.raft.QueueUse;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The passwords that wait to be checked. Networks take turns, and those with the fewest wrong
 * passwords go first: a stranger who tries many passwords delays only their own network, and there
 * most of all the names that they try. Thread-safe.
 */
final class PasswordQueue {
  static final int MOST_WAITING = 64;
  private static final int MOST_REMEMBERED = 4_096;

  /** No principal has a longer name. */
  private static final int MOST_NAME_CHARACTERS = 128;

  /** After this time, a wrong password counts half. */
  private static final long HALF_LIFE_NANOS = TimeUnit.MINUTES.toNanos(1);

  /**
   * A password to check.
   *
   * @param network where it comes from; see {@link ClientConnection#network}
   * @param then gets what it proves, or null if it was not checked because too many others wait
   * @param instead other work for its turn, such as hashing a new password; null for the check
   */
  record Check(
      String network,
      String name,
      String password,
      Consumer<@Nullable Proof> then,
      @Nullable Runnable instead) {
    Check(String network, String name, String password, Consumer<@Nullable Proof> then) {
      this(network, name, password, then, null);
    }

    /** With the beginning of the name only: strangers decide how long it is. */
    private String nameInNetwork() {
      return network + " " + name.substring(0, Math.min(name.length(), MOST_NAME_CHARACTERS));
    }
  }

  private record Failures(long count, long atNanos) {}

  /** By network; the network that was served last is at the end. */
  private final LinkedHashMap<String, ArrayDeque<Check>> waiting = new LinkedHashMap<>();

  private int size;

  /** Wrong passwords by network, and by name in a network. */
  private final Map<String, Failures> failures =
      new LinkedHashMap<>(16, 0.75f, true) {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Failures> eldest) {
          return size() > MOST_REMEMBERED;
        }
      };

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
    Check last = lastOf(greediest(check.network(), nowNanos), nowNanos);
    remove(last);
    return last;
  }

  /** Takes the check whose turn it is; null if none waits. */
  synchronized @Nullable Check next(long nowNanos) {
    String first = null;
    for (String network : waiting.keySet()) {
      if (first == null || failuresOf(network, nowNanos) < failuresOf(first, nowNanos)) {
        first = network;
      }
    }
    if (first == null) {
      return null;
    }
    Check next = of(first).getFirst();
    for (Check each : of(first)) {
      if (failuresOf(each.nameInNetwork(), nowNanos) < failuresOf(next.nameInNetwork(), nowNanos)) {
        next = each;
      }
    }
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
  synchronized void failed(Check check, long nowNanos) {
    for (String key : new String[] {check.network(), check.nameInNetwork()}) {
      failures.put(key, new Failures(failuresOf(key, nowNanos) + 1, nowNanos));
    }
  }

  /** The network with the most checks; among several, the one with the most failures. */
  private String greediest(String newcomer, long nowNanos) {
    String greediest = newcomer;
    for (String network : waiting.keySet()) {
      int more = of(network).size() - of(greediest).size();
      boolean hasFailedMore = failuresOf(network, nowNanos) > failuresOf(greediest, nowNanos);
      if (more > 0 || (more == 0 && hasFailedMore)) {
        greediest = network;
      }
    }
    return greediest;
  }

  /** The check of this network whose turn comes last. */
  private Check lastOf(String network, long nowNanos) {
    Check last = of(network).getFirst();
    for (Check each : of(network)) {
      if (failuresOf(each.nameInNetwork(), nowNanos)
          >= failuresOf(last.nameInNetwork(), nowNanos)) {
        last = each;
      }
    }
    return last;
  }

  /** The checks of a network that has some. */
  private ArrayDeque<Check> of(String network) {
    return Objects.requireNonNull(waiting.get(network));
  }

  private void remove(Check check) {
    ArrayDeque<Check> ofNetwork = of(check.network());
    ofNetwork.removeIf(each -> each == check);
    if (ofNetwork.isEmpty()) {
      waiting.remove(check.network());
    }
    size--;
  }

  private long failuresOf(String key, long nowNanos) {
    Failures found = failures.get(key);
    return found == null
        ? 0
        : found.count() >> Math.min(62, (nowNanos - found.atNanos()) / HALF_LIFE_NANOS);
  }
}
