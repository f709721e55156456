package dev.palisade.client;

import dev.palisade.client.internal.engine.Platform;
import dev.palisade.proto.kv.ObserveResponse;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Flow;
import org.jspecify.annotations.Nullable;

/**
 * One subscriber that watches who leads. It asks the store again when its subscriber wants more, so
 * at most one request is in flight, and nothing needs a buffer.
 */
final class Observation implements Flow.Subscription {
  private static final Duration LONGEST_WAIT = Duration.ofSeconds(2);
  private static final long PAUSE_MILLIS = 250;

  private final Calls calls;
  private final Platform platform;
  private final String election;
  private final Flow.Subscriber<? super Optional<Leader>> subscriber;

  private long wanted;

  /** Set at first, so that nothing is asked before {@code onSubscribe} has returned. */
  private boolean asking = true;

  private boolean ended;

  /** While the subscriber is being called, no other thread may call it. */
  private boolean signalling = true;

  /** The failure that the subscriber gets after that call. */
  private @Nullable Throwable untold;

  /** Null before the first answer. */
  private @Nullable ObserveResponse seen;

  /** The cluster that gave the last answer. */
  private long cluster = Origins.UNKNOWN;

  Observation(
      Calls calls,
      Platform platform,
      String election,
      Flow.Subscriber<? super Optional<Leader>> subscriber) {
    this.calls = calls;
    this.platform = platform;
    this.election = election;
    this.subscriber = Objects.requireNonNull(subscriber, "subscriber");
  }

  void begin() {
    subscriber.onSubscribe(this);
    signalled();
    if (wantsMore()) {
      ask();
    }
  }

  @Override
  public void request(long more) {
    if (more < 1) {
      end(new IllegalArgumentException("a subscriber must ask for at least 1, was " + more));
      return;
    }
    synchronized (this) {
      wanted = wanted + more < 0 ? Long.MAX_VALUE : wanted + more;
      if (asking || ended) {
        return;
      }
      asking = true;
    }
    ask();
  }

  @Override
  public synchronized void cancel() {
    ended = true;
  }

  private void ask() {
    ObserveResponse last = seen;
    Request<ObserveResponse> question =
        last == null
            ? LockRequests.observe(election, ObserveResponse.getDefaultInstance(), Duration.ZERO)
            : LockRequests.observe(election, last, LONGEST_WAIT);
    calls
        .start(question.of(cluster))
        .whenCompleteAsync(
            (answer, failure) -> {
              cluster = question.cluster();
              onAnswer(answer, failure);
            },
            platform::callBack);
  }

  private void onAnswer(ObserveResponse answer, @Nullable Throwable failure) {
    if (failure == null) {
      if (isNews(answer)) {
        seen = answer;
        tell(LockRequests.leaderOf(election, answer, cluster));
      }
      if (wantsMore()) {
        ask();
      }
    } else if (!Refusals.isTemporary(failure)) {
      end(failure);
    } else if (wantsMore()) {
      platform.after(Refusals.pauseMillis(failure, PAUSE_MILLIS, platform), this::ask);
    }
  }

  private boolean isNews(ObserveResponse answer) {
    ObserveResponse last = seen;
    return last == null
        || last.getToken() != answer.getToken()
        || last.getHeld() != answer.getHeld()
        || last.getValueRevision() != answer.getValueRevision();
  }

  private void tell(Optional<Leader> leader) {
    synchronized (this) {
      if (ended) {
        return;
      }
      wanted--;
      signalling = true;
    }
    try {
      subscriber.onNext(leader);
    } catch (Throwable thrown) {
      end(thrown); // As a watch does: a subscriber that throws gets nothing more.
    }
    signalled();
  }

  private void signalled() {
    Throwable failure;
    synchronized (this) {
      signalling = false;
      failure = untold;
    }
    if (failure != null) {
      tellEnd(failure);
    }
  }

  private synchronized boolean wantsMore() {
    asking = wanted > 0 && !ended;
    return asking;
  }

  private void end(Throwable failure) {
    synchronized (this) {
      if (ended) {
        return;
      }
      ended = true;
      if (signalling) {
        untold = failure;
        return;
      }
    }
    tellEnd(failure);
  }

  private void tellEnd(Throwable failure) {
    if (failure instanceof ClientClosedException) {
      Callbacks.run(subscriber, subscriber::onComplete);
    } else {
      Callbacks.run(subscriber, () -> subscriber.onError(failure));
    }
  }
}
