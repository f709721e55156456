package dev.palisade.sim.etcd;

import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.proto.etcd.Event;
import dev.palisade.proto.etcd.WatchCreateRequest;
import dev.palisade.proto.etcd.WatchGrpc;
import dev.palisade.proto.etcd.WatchProgressRequest;
import dev.palisade.proto.etcd.WatchRequest;
import dev.palisade.proto.etcd.WatchResponse;
import dev.palisade.sim.oracle.KeyHistory;
import dev.palisade.sim.oracle.KeyState.Pair;
import dev.palisade.sim.oracle.Oracle;
import dev.palisade.sim.oracle.Violation;
import io.grpc.Status;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Two watches on one of etcd's streams. Like Go's client, it continues them on a new stream after
 * the last event or notification of progress. It checks each answer against the history. Not
 * thread-safe.
 */
final class Watcher {
  /** A change of a key; a pair is null where the key is absent. */
  private record Change(long revision, String key, @Nullable Pair pair) {}

  private static final long ALL_WATCHES = -1;

  private final EtcdClient client;
  private final Workload workload;
  private final List<Watch> watches;
  private final ArrayDeque<Watch> creating = new ArrayDeque<>();
  private final TreeMap<Long, Watch> running = new TreeMap<>();
  private @Nullable Rpc<WatchRequest, WatchResponse> stream;
  private KeyHistory history;

  /** The fragments of the answer that is arriving. */
  private WatchResponse.@Nullable Builder fragments;

  Watcher(EtcdClient client) {
    this.client = client;
    workload = client.workload();
    history = workload.history();
    watches = List.of(new Watch("of/"), new Watch(workload.rng().pick(Workload.QUEUES)));
  }

  void begin() {
    open();
    workload.repeat(Workload.SECOND, this::askForProgress);
    workload.repeat(5 * Workload.SECOND, this::close);
  }

  boolean hasEverything() {
    return running.size() == watches.size()
        && watches.stream().allMatch(watch -> watch.changesUpTo(Long.MAX_VALUE).isEmpty());
  }

  private void open() {
    if (history != workload.history()) {
      history = workload.history();
      watches.forEach(watch -> watch.seenRevision = 0);
    }
    fragments = null;
    creating.clear();
    running.clear();
    Rpc<WatchRequest, WatchResponse> opened =
        client.stream(WatchGrpc.getWatchMethod(), this::received, this::ended);
    stream = opened;
    for (Watch watch : watches) {
      creating.addLast(watch);
      opened.send(watch.request());
    }
    if (workload.rng().chance(0.5)) {
      askForProgress();
    }
  }

  private void askForProgress() {
    if (stream != null) {
      stream.send(
          WatchRequest.newBuilder()
              .setProgressRequest(WatchProgressRequest.getDefaultInstance())
              .build());
    }
  }

  private void close() {
    if (stream != null) {
      stream.cancel(Status.CANCELLED);
    }
  }

  private void ended() {
    stream = null;
    workload.after(workload.rng().around(300 * Workload.MILLI), this::open);
  }

  /** Joins fragments. Like Go's client, it has one place for those of all watches. */
  private void received(WatchResponse message) {
    if (message.getFragment() && !watchOf(message).takesFragments) {
      throw new Violation(Oracle.WATCHES, "a watch gets a fragment, but asked for none");
    }
    WatchResponse answer = message;
    if (fragments != null) {
      boolean continues = message.getEventsCount() > 0 || message.getCanceled();
      if (!continues || message.getWatchId() != fragments.getWatchId()) {
        throw new Violation(Oracle.WATCHES, "another answer comes between the fragments of one");
      }
      answer = fragments.clearFragment().mergeFrom(message).build();
    }
    fragments = answer.getFragment() ? answer.toBuilder() : null;
    if (fragments == null) {
      answered(answer);
    }
  }

  private void answered(WatchResponse answer) {
    long revision = answer.getHeader().getRevision();
    if (answer.getCanceled()) {
      if (answer.getCompactRevision() > 0) {
        watchOf(answer).compacted();
      }
      close();
    } else if (answer.getCreated()) {
      Watch watch = creating.removeFirst();
      running.put(answer.getWatchId(), watch);
      watch.seenRevision = watch.seenRevision == 0 ? revision : watch.seenRevision;
    } else if (answer.getWatchId() == ALL_WATCHES) {
      running.values().forEach(watch -> watch.advance(revision, List.of()));
    } else {
      watchOf(answer).advance(revision, answer.getEventsList());
    }
  }

  private Watch watchOf(WatchResponse answer) {
    Watch watch = running.get(answer.getWatchId());
    if (watch == null) {
      throw new Violation(
          Oracle.WATCHES, "an answer names the unknown watch " + answer.getWatchId());
    }
    return watch;
  }

  private static Change changeOf(Event event) {
    Pair pair = Messages.pairOf(event.getKv());
    return new Change(
        pair.modRevision(), pair.key(), event.getType() == Event.EventType.DELETE ? null : pair);
  }

  private final class Watch {
    private final String prefix;
    private final boolean takesFragments = workload.rng().chance(0.5);
    private final boolean wantsPrevious = workload.rng().chance(0.5);

    /** It has all changes up to this revision; 0 if it begins with the present. */
    private long seenRevision;

    Watch(String prefix) {
      this.prefix = prefix;
    }

    WatchRequest request() {
      WatchCreateRequest.Builder create =
          WatchCreateRequest.newBuilder()
              .setKey(Messages.bytes(prefix))
              .setRangeEnd(Messages.endOf(prefix))
              .setStartRevision(seenRevision == 0 ? 0 : seenRevision + 1)
              .setFragment(takesFragments)
              .setPrevKv(wantsPrevious)
              .setProgressNotify(true);
      return WatchRequest.newBuilder().setCreateRequest(create).build();
    }

    /** These must be all its events up to the revision. Those of one revision have any order. */
    void advance(long revision, List<Event> events) {
      List<Change> got = events.stream().map(Watcher::changeOf).toList();
      List<Change> expected = changesUpTo(revision);
      boolean isRight =
          revision >= seenRevision
              && revision <= history.newest().revision()
              && got.containsAll(expected)
              && got.stream()
                  .map(Change::revision)
                  .toList()
                  .equals(expected.stream().map(Change::revision).toList());
      if (!isRight) {
        throw new Violation(
            Oracle.WATCHES,
            "from revision %d to %d, a watch of %s shows %s instead of %s"
                .formatted(seenRevision, revision, prefix, got, expected));
      }
      events.forEach(this::checkPrevious);
      seenRevision = revision;
    }

    /** What a compacted revision replaced may be left out. */
    private void checkPrevious(Event event) {
      Change change = changeOf(event);
      Pair shown = event.hasPrevKv() ? Messages.pairOf(event.getPrevKv()) : null;
      Pair expected = wantsPrevious ? history.at(change.revision - 1).get(change.key) : null;
      boolean isExcused =
          shown == null && change.revision <= history.machine().compactedRevision() + 1;
      if (!Objects.equals(shown, expected) && !isExcused) {
        throw new Violation(
            Oracle.WATCHES,
            "%s comes with the previous version %s instead of %s"
                .formatted(change, shown, expected));
      }
    }

    /** A restore counts as a compaction of all before it. */
    void compacted() {
      KvStateMachine machine = history.machine();
      boolean isBeforeRestore =
          machine.revisionOf(machine.ordinalOf(seenRevision) + 1) > seenRevision + 1;
      if (seenRevision >= machine.compactedRevision() && !isBeforeRestore) {
        throw new Violation(
            Oracle.WATCHES,
            "a watch ends as compacted, but the revisions after %d exist".formatted(seenRevision));
      }
      seenRevision = 0;
    }

    List<Change> changesUpTo(long last) {
      List<Change> changes = new ArrayList<>();
      history
          .after(seenRevision)
          .forEach(
              (revision, state) -> {
                for (String key : state.changedSince(history.at(revision - 1))) {
                  if (revision <= last && key.startsWith(prefix)) {
                    changes.add(new Change(revision, key, state.get(key)));
                  }
                }
              });
      return changes;
    }
  }
}
