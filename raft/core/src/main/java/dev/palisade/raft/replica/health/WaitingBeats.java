package dev.palisade.raft.replica.health;

import dev.palisade.raft.NodeId;
import dev.palisade.raft.QueueUse;
import dev.palisade.raft.detect.Beat;
import dev.palisade.raft.detect.Moment;
import dev.palisade.raft.detect.Report;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * The beats that wait for the next turn of the failure detectors. Beyond a limit, beats are
 * dropped, as a network may do. A peer may use at most as much as it leaves free, so that one that
 * sends too much silences nobody else. Any thread may add; one at a time removes.
 */
final class WaitingBeats {
  /** In links of reports. A link takes about 150 bytes, so this is about 10 MiB. */
  static final int MOST = 65_536;

  /** How much a beat counts without its reports, and a report without its links. */
  private static final int LEAST = 4;

  /** A beat, and when it arrived. */
  record Arrival(NodeId from, Beat beat, Moment at) {}

  private final ConcurrentLinkedQueue<Arrival> arrivals = new ConcurrentLinkedQueue<>();
  private final AtomicInteger all = new AtomicInteger();
  private final ConcurrentSkipListMap<NodeId, AtomicInteger> ofPeers =
      new ConcurrentSkipListMap<>();

  void add(Arrival arrival) {
    int size = sizeOf(arrival.beat());
    int left = MOST - all.addAndGet(size);
    if (count(arrival.from(), size) <= left) {
      arrivals.add(arrival);
    } else {
      all.addAndGet(-size);
      count(arrival.from(), -size);
    }
  }

  /** Removes the oldest; null if there is none. */
  @Nullable Arrival next() {
    Arrival next = arrivals.poll();
    if (next != null) {
      int size = sizeOf(next.beat());
      all.addAndGet(-size);
      count(next.from(), -size);
    }
    return next;
  }

  QueueUse use() {
    return new QueueUse("beats", all.get(), MOST);
  }

  private int count(NodeId peer, int change) {
    return ofPeers.computeIfAbsent(peer, _ -> new AtomicInteger()).addAndGet(change);
  }

  private static int sizeOf(Beat beat) {
    int size = LEAST + LEAST * beat.probes().size();
    for (Report report : beat.reports()) {
      size += LEAST + report.links().size();
    }
    return size;
  }
}
