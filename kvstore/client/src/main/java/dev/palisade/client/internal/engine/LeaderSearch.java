package dev.palisade.client.internal.engine;

import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.Member;
import dev.palisade.proto.kv.StatusResponse;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/**
 * Asks every known node for its status, repeatedly, until one says that it leads. Nodes that do not
 * answer delay nothing.
 */
final class LeaderSearch {
  /** For a node that has missed the usual time. It may be far away, or busy. */
  private static final long PATIENT_MILLIS = 30_000;

  /** A frugal search asks a node again only after this, and longer if its answer was slow. */
  private static final long FRUGAL_PAUSE_NANOS = 200_000_000;

  /** It waits so many times as long for an answer: a busy node would work in vain. */
  private static final int FRUGAL_PATIENCE = 8;

  private final long statusMillis;
  private final Timers timers;
  private final RandomGenerator random;
  private final Streams streams;
  private final LeaderTracker tracker;

  private final Set<String> asked = new LinkedHashSet<>();
  private final Queue<String> inReserve = new ArrayDeque<>();
  private final Set<String> askedPatiently = new LinkedHashSet<>();
  private final Map<String, Long> claims = new LinkedHashMap<>();
  private final Map<String, String> said = new LinkedHashMap<>();
  private final Set<String> answering = new LinkedHashSet<>();
  private final Set<String> wrongPorts = new LinkedHashSet<>();
  private final Rejections rejections = new Rejections();
  private long doubtedTerm;
  private boolean isFrugal;
  private boolean doubtIsOver;
  private boolean over;

  /**
   * @param statusMillis how long the search waits for a node before it asks again
   */
  LeaderSearch(
      long statusMillis,
      Timers timers,
      RandomGenerator random,
      Streams streams,
      LeaderTracker tracker) {
    this.statusMillis = statusMillis;
    this.timers = timers;
    this.random = random;
    this.streams = streams;
    this.tracker = tracker;
  }

  /**
   * Starts the search.
   *
   * @param doubted the term of the leader that failed; 0 for none. A node that claims to lead a
   *     later term is believed at once. One that claims this term is believed only if nobody has
   *     claimed a later term within {@code doubtNanos}
   */
  void start(Collection<String> endpoints, long doubted, long doubtNanos) {
    doubtedTerm = doubted;
    asked.addAll(endpoints);
    for (String endpoint : endpoints) {
      ask(endpoint, new Backoff(random));
    }
    timers.schedule(
        () -> {
          doubtIsOver = true;
          decide();
        },
        doubtNanos);
  }

  /**
   * As {@link #start}, but each connection costs both sides much more than a question. So it asks
   * the next node only if one fails or knows no new leader, or the search takes long.
   */
  void startInTurn(List<String> endpoints, long doubted, long doubtNanos) {
    isFrugal = true;
    inReserve.addAll(endpoints);
    start(List.of(), doubted, doubtNanos);
    askNext();
    timers.schedule(this::askNext, statusMillis * 1_000_000);
    timers.schedule(this::askAll, 5 * statusMillis * 1_000_000);
  }

  /** Asks like an ordinary search from now on. */
  void hurry() {
    isFrugal = false;
    askAll();
  }

  private void askAll() {
    while (!over && !inReserve.isEmpty()) {
      askNext();
    }
  }

  /** Asks one more node, if any is left. */
  void askNext() {
    while (!over && !inReserve.isEmpty()) {
      String endpoint = inReserve.remove();
      if (asked.add(endpoint)) {
        ask(endpoint, new Backoff(random));
        return;
      }
    }
  }

  /** The last answer of each node, as text for people. */
  String report() {
    return "no leader found"
        + asked.stream()
            .map(endpoint -> endpoint + " " + said.getOrDefault(endpoint, "has not answered yet"))
            .collect(Collectors.joining(", ", ": ", ""));
  }

  /** Whether, by their last answers, an endpoint seems to be a wrong port and none is a node. */
  boolean blamesAPort() {
    return !wrongPorts.isEmpty() && answering.isEmpty();
  }

  void cancel() {
    over = true;
  }

  private void ask(String endpoint, Backoff backoff) {
    if (over) {
      return;
    }
    long askedNanos = timers.nanoTime();
    streams.askStatus(
        endpoint,
        isFrugal ? FRUGAL_PATIENCE * statusMillis : statusMillis,
        new Streams.StatusListener() {
          @Override
          public void answered(StatusResponse status) {
            onStatus(endpoint, status);
            askAgain();
          }

          @Override
          public void failed(String reason) {
            onSilence(endpoint, reason);
            if (timers.nanoTime() - askedNanos >= statusMillis * 1_000_000) {
              askPatiently(endpoint);
            }
            askAgain();
          }

          @Override
          public void wrongPort(String hint) {
            failed(hint);
            wrongPorts.add(endpoint);
          }

          @Override
          public void rejected(String reason) {
            onSilence(endpoint, reason);
            Error error = rejections.rejected(endpoint, reason, asked, timers.nanoTime());
            if (error != null && !over) {
              tracker.onRejected(error);
            }
            askAgain();
          }

          private void askAgain() {
            if (!over) {
              long pauseNanos = Math.max(backoff.nextNanos(), tracker.leastPauseNanos());
              if (isFrugal) {
                long tookNanos = Math.min(timers.nanoTime() - askedNanos, statusMillis * 1_000_000);
                pauseNanos = Math.max(pauseNanos, FRUGAL_PAUSE_NANOS + 2 * tookNanos);
              }
              timers.schedule(() -> ask(endpoint, backoff), pauseNanos);
            }
          }
        });
  }

  /** The short questions continue beside it, because this one may hang on a dead connection. */
  private void askPatiently(String endpoint) {
    if (over || !askedPatiently.add(endpoint)) {
      return;
    }
    streams.askStatus(
        endpoint,
        PATIENT_MILLIS,
        new Streams.StatusListener() {
          @Override
          public void answered(StatusResponse status) {
            askedPatiently.remove(endpoint);
            onStatus(endpoint, status);
          }

          @Override
          public void failed(String reason) {
            askedPatiently.remove(endpoint);
          }
        });
  }

  private void onStatus(String endpoint, StatusResponse status) {
    if (over) {
      return;
    }
    tracker.members().named(KnownMembers.endpoints(status));
    tracker.circuits().tried(endpoint);
    rejections.accepted(endpoint);
    answering.add(endpoint);
    wrongPorts.remove(endpoint);
    said.put(endpoint, "is " + status.getRole() + " in term " + status.getTerm());
    if (status.getRole().equals("leader")) {
      claims.put(endpoint, status.getTerm());
    } else {
      claims.remove(endpoint);
      tracker.onFollower(endpoint);
      askTheLeaderOf(status);
      if (status.getLeader() == 0 || status.getTerm() <= doubtedTerm) {
        askNext();
      }
    }
    decide();
  }

  private void onSilence(String endpoint, String reason) {
    if (!over) {
      claims.remove(endpoint);
      answering.remove(endpoint);
      wrongPorts.remove(endpoint);
      tracker.circuits().failed(endpoint);
      said.put(endpoint, "does not answer (" + reason + ")");
      askNext();
    }
  }

  /** A node may know a leader that is not among the endpoints. */
  private void askTheLeaderOf(StatusResponse status) {
    for (Member member : status.getMembersList()) {
      String endpoint = member.getClientEndpoint();
      if (member.getNode() == status.getLeader()
          && HostAndPort.isValid(endpoint)
          && asked.add(endpoint)) {
        ask(endpoint, new Backoff(random));
      }
    }
  }

  private void decide() {
    if (over || claims.isEmpty()) {
      return;
    }
    Map.Entry<String, Long> best = null;
    for (Map.Entry<String, Long> claim : claims.entrySet()) {
      if (best == null || Long.compareUnsigned(claim.getValue(), best.getValue()) > 0) {
        best = claim;
      }
    }
    if (best != null && (best.getValue() > doubtedTerm || doubtIsOver)) {
      over = true;
      tracker.onFound(best.getKey(), best.getValue());
    }
  }
}
