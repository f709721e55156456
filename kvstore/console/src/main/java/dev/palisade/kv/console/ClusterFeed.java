package dev.palisade.kv.console;

import com.google.common.util.concurrent.FutureCallback;
import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.MoreExecutors;
import com.google.gson.JsonObject;
import dev.palisade.kv.health.ClusterStatus;
import dev.palisade.kv.health.ClusterStatus.Unanswered;
import dev.palisade.kv.health.Verdict;
import dev.palisade.proto.kv.DiagnosticsGrpc;
import dev.palisade.proto.kv.FollowRequest;
import dev.palisade.proto.kv.FollowResponse;
import dev.palisade.proto.kv.Member;
import dev.palisade.proto.kv.NodeEvent;
import dev.palisade.proto.kv.NodeGrpc;
import dev.palisade.proto.kv.StatusRequest;
import dev.palisade.proto.kv.StatusResponse;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Asks all members for their state, several times a second, and follows their events. It does so
 * only while somebody looks at the console. Thread-safe.
 */
final class ClusterFeed {
  private static final long ROUND_MILLIS = 250;
  private static final long ANSWER_MILLIS = 1_000;
  private static final int ROUNDS_OF_OWNERSHIP = 4;

  /** A member, as it was last seen. */
  private static final class Seen {
    private final RecentFigures figures = new RecentFigures();
    private boolean isAsked;
    private boolean isFollowed;
    private boolean isDenied;
    private int misses;
    private long lastEvent;

    // At most one of these is set; neither while the first answer is awaited.
    private @Nullable StatusResponse status;
    private @Nullable Unanswered unanswered;
  }

  private final Feed feed;
  private final Channels channels;
  private final OwnershipFeed ownership;
  private final String self;
  private final Executor threads;
  private final Map<String, Seen> members = new TreeMap<>();
  private long highestTerm;
  private boolean isAsking;
  private boolean isStopped;

  ClusterFeed(String self, Feed feed, Channels channels, Executor threads) {
    this.threads = threads;
    this.self = self;
    this.feed = feed;
    this.channels = channels;
    ownership = new OwnershipFeed(feed, channels);
    members.put(self, new Seen());
  }

  /** Somebody looks at the console: starts to ask, unless it does already. */
  synchronized void wake() {
    if (!isAsking) {
      feed.resume();
      for (Seen seen : members.values()) {
        seen.isDenied = false;
        seen.misses = 0;
        seen.status = null;
        seen.unanswered = null;
      }
      isAsking = true;
      threads.execute(this::run);
    }
  }

  /** A page has opened, and needs the last minutes for its charts. */
  synchronized void repeatEarlierFigures() {
    members.forEach(this::sendEarlierFigures);
  }

  private void sendEarlierFigures(String endpoint, Seen seen) {
    FollowResponse all =
        FollowResponse.newBuilder().addAllEarlierFigures(seen.figures.all()).build();
    feed.state("earlier", endpoint, withMessage(about(endpoint), "news", Wire.json(all)));
  }

  synchronized void stop() {
    isStopped = true;
  }

  private void run() {
    try {
      for (int round = 0; isStillWanted(); round++) {
        sendVerdict();
        askAll();
        if (round % ROUNDS_OF_OWNERSHIP == 0) {
          ownership.ask();
        }
        TimeUnit.MILLISECONDS.sleep(ROUND_MILLIS);
      }
    } catch (InterruptedException closed) {
      Thread.currentThread().interrupt(); // Nobody will look again.
    } catch (RuntimeException e) {
      failed(e);
    }
  }

  /** A browser renews its stream twice a minute, and so wakes this again. */
  private synchronized void failed(RuntimeException failure) {
    isAsking = false;
    if (!isStopped) { // Otherwise it only found the connections closed.
      throw failure;
    }
  }

  private synchronized boolean isStillWanted() {
    if (isStopped || !feed.isRead()) {
      isAsking = false;
      channels.keep(Set.of()); // Also ends the calls that follow.
      return false;
    }
    return true;
  }

  /** Sends none until every member has answered, or has failed to. */
  private synchronized void sendVerdict() {
    if (members.values().stream()
        .allMatch(seen -> seen.status != null || seen.unanswered != null)) {
      feed.state("verdict", "", Wire.json(Verdict.of(cluster())));
    }
  }

  private ClusterStatus cluster() {
    return new ClusterStatus(
        members.values().stream().flatMap(seen -> Stream.ofNullable(seen.status)).toList(),
        members.values().stream().flatMap(seen -> Stream.ofNullable(seen.unanswered)).toList());
  }

  private synchronized void askAll() {
    members.forEach(
        (endpoint, seen) -> {
          if (!seen.isAsked) {
            seen.isAsked = true;
            ask(endpoint, seen);
          }
          if (!seen.isFollowed && !seen.isDenied) {
            seen.isFollowed = true;
            follow(endpoint, seen);
          }
        });
  }

  private void ask(String endpoint, Seen seen) {
    Futures.addCallback(
        NodeGrpc.newFutureStub(channels.to(endpoint))
            .withDeadlineAfter(ANSWER_MILLIS, TimeUnit.MILLISECONDS)
            .status(StatusRequest.getDefaultInstance()),
        new FutureCallback<StatusResponse>() {
          @Override
          public void onSuccess(StatusResponse status) {
            answered(endpoint, seen, status);
          }

          @Override
          public void onFailure(Throwable error) {
            silent(endpoint, seen, error);
          }
        },
        MoreExecutors.directExecutor());
  }

  private synchronized void answered(String endpoint, Seen seen, StatusResponse status) {
    seen.isAsked = false;
    seen.misses = 0;
    seen.status = status;
    seen.unanswered = null;
    JsonObject answer = about(endpoint);
    feed.state("status", endpoint, withMessage(answer, "status", Wire.json(status)));
    if (status.getRole().equals("leader") && status.getTerm() >= highestTerm) {
      highestTerm = status.getTerm();
      channels.leads(endpoint);
    }
    List<Member> known = cluster().members();
    if (!known.isEmpty()) {
      Set<String> now = new TreeSet<>(Set.of(self));
      for (Member member : known) {
        if (!member.getClientEndpoint().isEmpty()) {
          now.add(member.getClientEndpoint());
        }
      }
      now.forEach(each -> members.computeIfAbsent(each, _ -> new Seen()));
      if (members.keySet().retainAll(now)) {
        channels.keep(now);
      }
    }
  }

  private synchronized void silent(String endpoint, Seen seen, Throwable error) {
    seen.isAsked = false;
    seen.misses++;
    boolean isLate = Status.fromThrowable(error).getCode() == Status.Code.DEADLINE_EXCEEDED;
    if (members.containsKey(endpoint) && !(isLate && seen.misses == 1)) { // It may only be busy.
      seen.status = null;
      seen.unanswered = new Unanswered(endpoint, isLate);
      JsonObject answer = about(endpoint);
      answer.addProperty("problem", Wire.why(error));
      feed.state("status", endpoint, answer.toString());
      channels.hurry(endpoint);
    }
  }

  private JsonObject about(String endpoint) {
    JsonObject answer = new JsonObject();
    answer.addProperty("endpoint", endpoint);
    answer.addProperty("self", endpoint.equals(self));
    answer.addProperty("atMillis", System.currentTimeMillis());
    return answer;
  }

  private void follow(String endpoint, Seen seen) {
    DiagnosticsGrpc.newStub(channels.to(endpoint))
        .follow(
            FollowRequest.newBuilder().setAfter(seen.lastEvent).setWithEarlierFigures(true).build(),
            new StreamObserver<>() {
              @Override
              public void onNext(FollowResponse news) {
                happened(endpoint, seen, news);
              }

              @Override
              public void onError(Throwable error) {
                // Who may not see events may not see them when asking again either.
                if (Wire.isDenied(error)) {
                  feed.state("denied", "events", Wire.denied("events", error));
                  synchronized (ClusterFeed.this) {
                    seen.isDenied = true;
                  }
                }
                ended();
              }

              @Override
              public void onCompleted() {
                ended();
              }

              private void ended() {
                synchronized (ClusterFeed.this) {
                  seen.isFollowed = false; // The next round tries again.
                }
              }
            });
  }

  private synchronized void happened(String endpoint, Seen seen, FollowResponse news) {
    for (NodeEvent event : news.getEventsList()) {
      seen.lastEvent = event.getNumber();
      JsonObject of = new JsonObject();
      of.addProperty("endpoint", endpoint);
      feed.event("happened", withMessage(of, "event", Wire.json(event)));
    }
    if (news.getEarlierFiguresCount() > 0) {
      news.getEarlierFiguresList().forEach(seen.figures::add);
      sendEarlierFigures(endpoint, seen);
    }
    if (news.hasFigures()) {
      seen.figures.add(news.getFigures());
      feed.state(
          "figures",
          endpoint,
          withMessage(about(endpoint), "figures", Wire.json(news.getFigures())));
    }
  }

  /** Adds a field that is JSON already. */
  static String withMessage(JsonObject object, String name, String json) {
    String text = object.toString();
    String separator = object.isEmpty() ? "" : ",";
    return text.substring(0, text.length() - 1) + separator + "\"" + name + "\":" + json + "}";
  }
}
