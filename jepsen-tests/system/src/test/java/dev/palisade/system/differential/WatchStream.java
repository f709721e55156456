package dev.palisade.system.differential;

import dev.palisade.proto.etcd.Event;
import dev.palisade.proto.etcd.WatchRequest;
import dev.palisade.proto.etcd.WatchResponse;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Sorts the messages of one stream into the events of each watch and the replies to requests. How
 * events are batched depends on timing, so only the rules of batches are checked: they hold whole
 * revisions, and no event comes after the progress has passed it.
 */
final class WatchStream implements AutoCloseable {
  private static final long ALL_WATCHES = -1;

  private final BlockingQueue<Answer> inbox = new LinkedBlockingQueue<>();
  private final Endpoint.Sender sender;
  private final Duration patience;
  private final Queue<Answer> replies = new ArrayDeque<>();
  private final Map<Long, List<Event>> events = new HashMap<>();

  /** By watch, the revision up to which it has promised to be complete. */
  private final Map<Long, Long> complete = new HashMap<>();

  private final List<String> brokenRules = new ArrayList<>();
  private boolean hasFailed;

  WatchStream(Endpoint endpoint) {
    this(endpoint, Endpoint.PATIENCE);
  }

  WatchStream(Endpoint endpoint, Duration patience) {
    this.patience = patience;
    sender = endpoint.watch(inbox::add);
  }

  /** Sends a request, and waits for its reply. */
  Answer ask(WatchRequest request) {
    sender.send(request);
    return nextReply();
  }

  Answer nextReply() {
    while (replies.isEmpty()) {
      receive();
    }
    return replies.remove();
  }

  /** Waits until the watch has this revision, and takes its events so far. */
  List<Event> takeEvents(long watch, long throughRevision) {
    while (complete.getOrDefault(watch, 0L) < throughRevision && !hasFailed) {
      receive();
    }
    List<Event> taken = events.remove(watch);
    return taken == null ? List.of() : taken;
  }

  List<String> takeBrokenRules() {
    List<String> taken = List.copyOf(brokenRules);
    brokenRules.clear();
    return taken;
  }

  private void receive() {
    Answer answer = hasFailed ? null : poll();
    if (!(answer instanceof Answer.Response(WatchResponse response))) {
      hasFailed = true;
      replies.add(answer == null ? new Answer.Failure("no message") : answer);
      brokenRules.add("the stream failed: " + replies);
    } else if (response.getCreated()
        || response.getCanceled()
        || response.getWatchId() == ALL_WATCHES) {
      replies.add(answer);
    } else {
      add(response);
    }
  }

  private void add(WatchResponse response) {
    long watch = response.getWatchId();
    long before = complete.getOrDefault(watch, 0L);
    long last = response.getHeader().getRevision();
    for (Event event : response.getEventsList()) {
      last = event.getKv().getModRevision();
      if (last <= before || last > response.getHeader().getRevision()) {
        brokenRules.add("after revision " + before + " came " + Answer.text(response));
      }
    }
    events.computeIfAbsent(watch, _ -> new ArrayList<>()).addAll(response.getEventsList());
    if (!response.getFragment()) {
      complete.put(watch, Math.max(before, last));
    }
  }

  private @Nullable Answer poll() {
    try {
      return inbox.poll(patience.toSeconds(), TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public void close() {
    sender.close();
  }
}
