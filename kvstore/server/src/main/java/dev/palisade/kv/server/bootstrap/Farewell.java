package dev.palisade.kv.server.bootstrap;

import dev.palisade.raft.replica.bootstrap.PeerState;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Keeps a founder's port open until the other founders have read its last vote. The one that
 * proposed the id learns last that it is chosen, and would otherwise wait until the others run.
 * Thread-safe.
 */
final class Farewell {
  /** A second question shows that the answer to the first has arrived. */
  private static final int QUESTIONS = 2;

  /** How often each peer that still founds has asked since the last vote. */
  private final Map<String, Integer> questions = new HashMap<>();

  synchronized void answered(String peer, PeerState state) {
    if (state instanceof PeerState.Founding) {
      questions.putIfAbsent(peer, 0);
    } else {
      questions.remove(peer);
      notifyAll();
    }
  }

  synchronized void calledBy(String peer) {
    questions.computeIfPresent(peer, (_, before) -> before + 1);
    notifyAll();
  }

  /** Call it once the port shows the last vote. */
  synchronized void await(long mostNanos) throws InterruptedException {
    questions.replaceAll((_, _) -> 0);
    long end = System.nanoTime() + mostNanos;
    while (questions.values().stream().anyMatch(each -> each < QUESTIONS)
        && end - System.nanoTime() > 0) {
      TimeUnit.NANOSECONDS.timedWait(this, end - System.nanoTime());
    }
  }
}
