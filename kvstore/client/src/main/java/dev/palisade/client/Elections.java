package dev.palisade.client;

import dev.palisade.proto.kv.ObserveResponse;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;

/**
 * Elections: one of several candidates leads, and has a fencing token. An election is a lock for
 * which every candidate keeps queueing. Safe for many threads.
 */
public final class Elections {
  private final Locks locks;
  private final Calls calls;
  private final KeptLeases leases;

  Elections(Locks locks, Calls calls, KeptLeases leases) {
    this.locks = locks;
    this.calls = calls;
    this.leases = leases;
  }

  /**
   * Joins an election as a candidate, with a TTL of 10 s.
   *
   * @param election 1 to 256 bytes of UTF-8; also the name of its fence
   * @param candidate up to 256 bytes that observers see
   */
  public Leadership join(String election, String candidate, ElectionListener listener) {
    return join(election, AcquireOptions.standard().holder(candidate), listener);
  }

  /**
   * Joins an election as a candidate.
   *
   * @param options the TTL, the candidate's name and its probes; the others do not apply. While a
   *     probe fails, the candidate does not stand for election; a {@link ProgressProbe} counts only
   *     while it leads
   */
  public Leadership join(String election, AcquireOptions options, ElectionListener listener) {
    AcquireOptions campaign = options.ofCandidate();
    Leadership leadership =
        new Leadership(
            locks, calls, leases, Utf8.checked("election name", election), campaign, listener);
    leadership.campaign();
    return leadership;
  }

  /** The current leader; empty if there is none. */
  public Optional<Leader> leader(String election) {
    Request<ObserveResponse> question = now(election);
    ObserveResponse answer = calls.await(question);
    return LockRequests.leaderOf(election, answer, question.cluster());
  }

  /** As {@link #leader}. */
  public CompletableFuture<Optional<Leader>> leaderAsync(String election) {
    Request<ObserveResponse> question = now(election);
    return calls
        .start(question)
        .thenApply(answer -> LockRequests.leaderOf(election, answer, question.cluster()));
  }

  private static Request<ObserveResponse> now(String election) {
    return LockRequests.observe(election, ObserveResponse.getDefaultInstance(), Duration.ZERO);
  }

  /**
   * Publishes the current leader, then each new one; empty while there is none. A slow subscriber
   * gets the newest state and may miss some in between. If another cluster answers, the subscriber
   * gets a {@link ClusterChangedException}.
   */
  public Flow.Publisher<Optional<Leader>> observe(String election) {
    Utf8.checked("election name", election);
    return subscriber -> new Observation(calls, leases.platform(), election, subscriber).begin();
  }
}
