package dev.palisade.system.differential;

import com.google.protobuf.ByteString;
import dev.palisade.proto.etcd.Event;
import dev.palisade.proto.etcd.WatchCancelRequest;
import dev.palisade.proto.etcd.WatchCreateRequest;
import dev.palisade.proto.etcd.WatchProgressRequest;
import dev.palisade.proto.etcd.WatchRequest;
import dev.palisade.proto.etcd.WatchResponse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.random.RandomGenerator;

/** The watches of one seed on both stores. They share a stream if the protocol allows it. */
final class Watches implements AutoCloseable {
  private static final int MOST_OPEN = 5;
  private static final Comparator<ByteString> ORDER =
      ByteString.unsignedLexicographicalComparator();

  private record Streams(WatchStream etcd, WatchStream other) {}

  /** A watch from the revision {@code first} on; {@code compacted} is as of its creation. */
  private record Watch(
      WatchCreateRequest request, long id, long first, long compacted, Streams streams) {
    boolean expects(Event event) {
      ByteString from = request.getKey().isEmpty() ? Requests.ZERO : request.getKey();
      ByteString end =
          request.getRangeEnd().isEmpty() ? from.concat(Requests.ZERO) : request.getRangeEnd();
      ByteString key = event.getKv().getKey();
      return event.getKv().getModRevision() >= first
          && ORDER.compare(from, key) <= 0
          && (end.equals(Requests.ZERO) || ORDER.compare(key, end) < 0)
          && !request.getFiltersValueList().contains(event.getTypeValue())
          && isReliable(event);
    }

    boolean isReliable(Event event) {
      return !KnownDifferences.mayBeLost(event, compacted);
    }
  }

  private final Endpoint etcd;
  private final Endpoint other;
  private final EtcdHistory history;
  private final Differences differences;
  private final List<Streams> streams = new ArrayList<>();
  private final List<Watch> open = new ArrayList<>();
  private long nextChosenId = 1_000;
  private boolean hasCompactedWatch;

  Watches(Endpoint etcd, Endpoint other, EtcdHistory history, Differences differences) {
    this.etcd = etcd;
    this.other = other;
    this.history = history;
    this.differences = differences;
  }

  /** Creates a watch, cancels one, or asks for progress. */
  void step(RandomGenerator rng, Requests requests) {
    int kind = rng.nextInt(10);
    if (open.isEmpty() || (kind < 6 && open.size() < MOST_OPEN)) {
      WatchCreateRequest.Builder request = requests.watch();
      if (kind == 0) {
        request.setWatchId(nextChosenId++);
      } else if (kind == 1 && !open.isEmpty()) {
        request.setWatchId(open.getLast().id());
      }
      create(request.build());
    } else if (kind < 9) {
      cancel(open.remove(rng.nextInt(open.size())));
    } else {
      askForProgress();
    }
  }

  private void create(WatchCreateRequest request) {
    if (streams.isEmpty() || !etcd.isDuplex() || (hasCompactedWatch && open.isEmpty())) {
      hasCompactedWatch = false;
      streams.add(new Streams(new WatchStream(etcd), new WatchStream(other)));
    }
    Streams both = streams.getLast();
    Answer reply = ask(both, WatchRequest.newBuilder().setCreateRequest(request).build());
    long start = request.getStartRevision();
    if (reply instanceof Answer.Response(WatchResponse created) && !created.getCanceled()) {
      if (start != 0 && start < history.compacted()) {
        differences.compare(request, both.etcd().nextReply(), both.other().nextReply());
        hasCompactedWatch = true;
      } else {
        long first = start == 0 ? history.revision() + 1 : start;
        open.add(new Watch(request, created.getWatchId(), first, history.compacted(), both));
      }
    }
  }

  private void cancel(Watch watch) {
    compareEvents(watch);
    if (etcd.isDuplex()) {
      WatchCancelRequest.Builder cancel = WatchCancelRequest.newBuilder().setWatchId(watch.id());
      ask(watch.streams(), WatchRequest.newBuilder().setCancelRequest(cancel).build());
      compareEvents(watch);
    } else {
      streams.remove(watch.streams());
      close(watch.streams());
    }
  }

  /**
   * A newer etcd drops a request for progress while a watch of the stream has not begun, reads the
   * history, or was compacted. An older one answers too early.
   */
  private void askForProgress() {
    compareEvents();
    if (etcd.isDuplex() && !hasCompactedWatch && open.stream().allMatch(this::isSurelyCurrent)) {
      WatchProgressRequest progress = WatchProgressRequest.getDefaultInstance();
      ask(streams.getLast(), WatchRequest.newBuilder().setProgressRequest(progress).build());
    }
  }

  private boolean isSurelyCurrent(Watch watch) {
    return watch.first() <= history.revision() && !mayReadHistory(watch);
  }

  private boolean mayReadHistory(Watch watch) {
    return watch.request().getStartRevision() != 0
        && history.events().stream().noneMatch(watch::expects);
  }

  private Answer ask(Streams both, WatchRequest request) {
    Answer expected = both.etcd().ask(request);
    differences.compare(request, expected, both.other().ask(request));
    return expected;
  }

  /**
   * A compaction ends a watch that still reads the history, so the result would depend on timing.
   * Only an event shows that a watch has read it; those that expect none are cancelled.
   */
  void settleBefore(long compaction) {
    compareEvents();
    for (Watch watch : List.copyOf(open)) {
      if (watch.first() < compaction && mayReadHistory(watch)) {
        open.remove(watch);
        cancel(watch);
      }
    }
  }

  /** Waits until all watches are up to date on both stores, and compares what they delivered. */
  void compareEvents() {
    open.forEach(this::compareEvents);
  }

  private void compareEvents(Watch watch) {
    long last =
        history.events().reversed().stream()
            .filter(watch::expects)
            .mapToLong(event -> event.getKv().getModRevision())
            .findFirst()
            .orElse(0);
    List<Event> expected = take(watch, watch.streams().etcd(), last);
    List<Event> actual = take(watch, watch.streams().other(), last);
    differences.compareEvents(watch.request(), expected, actual);
  }

  private List<Event> take(Watch watch, WatchStream stream, long throughRevision) {
    List<Event> events = stream.takeEvents(watch.id(), throughRevision);
    stream
        .takeBrokenRules()
        .forEach(rule -> differences.add(watch.request(), "whole revisions in order", rule));
    return events.stream()
        .filter(watch::isReliable)
        .map(event -> KnownDifferences.normalize(event, history))
        .toList();
  }

  private static void close(Streams both) {
    both.etcd().close();
    both.other().close();
  }

  @Override
  public void close() {
    streams.forEach(Watches::close);
  }
}
