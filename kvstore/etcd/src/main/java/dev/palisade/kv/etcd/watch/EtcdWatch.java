package dev.palisade.kv.etcd.watch;

import com.google.protobuf.CodedOutputStream;
import dev.palisade.proto.etcd.Event;
import dev.palisade.proto.etcd.WatchCreateRequest;
import dev.palisade.proto.etcd.WatchResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;

/** A watch that its client knows, and the events that it has gathered for its next answer. */
final class EtcdWatch {
  /** An answer is longer only if it is one revision, or with fragments one event. */
  static final int MOST_ANSWER_BYTES = 3 << 19;

  private final long id;
  private final long idAtEdge;
  private final boolean takesFragments;
  private final boolean wantsProgress;
  private final long compactedRevision;
  private List<Event> gathered = new ArrayList<>();
  private long gatheredBytes;
  private long lastRevision;
  private boolean hadEvents;
  private boolean isProgressDue;

  /**
   * Has no events yet.
   *
   * @param compactedRevision as etcd counts it, when the watch was created
   */
  EtcdWatch(long id, long idAtEdge, WatchCreateRequest request, long compactedRevision) {
    this.compactedRevision = request.getStartRevision() == 0 ? 0 : compactedRevision;
    this.id = id;
    this.idAtEdge = idAtEdge;
    takesFragments = request.getFragment();
    wantsProgress = request.getProgressNotify();
  }

  long id() {
    return id;
  }

  long idAtEdge() {
    return idAtEdge;
  }

  boolean wantsProgress() {
    return wantsProgress;
  }

  /** A period has ended; returns whether the watch is now owed a notification of progress. */
  boolean endPeriod() {
    isProgressDue = wantsProgress && !hadEvents;
    hadEvents = false;
    return isProgressDue;
  }

  /** Whether it was owed a notification of progress; it is owed none afterwards. */
  boolean takeDueProgress() {
    boolean wasDue = isProgressDue;
    isProgressDue = false;
    return wasDue;
  }

  /** Adds all events of a revision, unless those that were gathered must be sent first. */
  boolean gather(long revision, List<Event> events) {
    long bytes = 0;
    for (Event event : events) {
      bytes += bytesOf(event);
    }
    if (!gathered.isEmpty() && gatheredBytes + bytes > MOST_ANSWER_BYTES) {
      return false;
    }
    if (revision == compactedRevision) {
      // What this revision replaced counts as compacted, although the store still has it.
      events.forEach(event -> gathered.add(event.toBuilder().clearPrevKv().build()));
    } else {
      gathered.addAll(events);
    }
    gatheredBytes += bytes;
    lastRevision = revision;
    hadEvents = true;
    isProgressDue = false;
    return true;
  }

  /**
   * The answer with the gathered events, or its fragments. Its header has the revision of the last
   * event, because some clients continue after that of the header.
   *
   * @param answerAt begins an answer at a revision
   */
  List<WatchResponse> takeAnswers(LongFunction<WatchResponse.Builder> answerAt) {
    List<WatchResponse> answers = new ArrayList<>(1);
    WatchResponse.Builder answer = answerAt.apply(lastRevision).setWatchId(id);
    long bytes = 0;
    for (Event event : gathered) {
      if (takesFragments && bytes > 0 && bytes + bytesOf(event) > MOST_ANSWER_BYTES) {
        answers.add(answer.setFragment(true).build());
        answer.clearEvents().clearFragment();
        bytes = 0;
      }
      answer.addEvents(event);
      bytes += bytesOf(event);
    }
    answers.add(answer.build());
    gathered = new ArrayList<>();
    gatheredBytes = 0;
    return answers;
  }

  private static int bytesOf(Event event) {
    return CodedOutputStream.computeMessageSize(WatchResponse.EVENTS_FIELD_NUMBER, event);
  }
}
