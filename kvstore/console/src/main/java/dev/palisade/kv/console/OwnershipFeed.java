package dev.palisade.kv.console;

import com.google.common.util.concurrent.FutureCallback;
import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.ListenableFuture;
import com.google.common.util.concurrent.MoreExecutors;
import com.google.gson.JsonObject;
import com.google.protobuf.Message;
import dev.palisade.proto.kv.FenceHistoryRequest;
import dev.palisade.proto.kv.FenceKind;
import dev.palisade.proto.kv.FenceState;
import dev.palisade.proto.kv.FencesGrpc;
import dev.palisade.proto.kv.LeasesGrpc;
import dev.palisade.proto.kv.ListFencesRequest;
import dev.palisade.proto.kv.ListFencesResponse;
import dev.palisade.proto.kv.ListLeasesRequest;
import dev.palisade.proto.kv.ListPlacesRequest;
import dev.palisade.proto.kv.LocksGrpc;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** Asks the leader for fences, locks and leases. */
final class OwnershipFeed {
  private static final long ANSWER_MILLIS = 1_000;
  private static final int MOST_FENCES = 200;
  private static final int MOST_LEASES = 200;

  /** The queues and the past of the newest fences are shown, up to this many places each. */
  private static final int MOST_QUEUES = 20;

  private static final int MOST_PLACES = 20;

  private final Feed feed;
  private final Channels channels;

  /** How many answers are missing. */
  private final AtomicInteger missing = new AtomicInteger();

  OwnershipFeed(Feed feed, Channels channels) {
    this.feed = feed;
    this.channels = channels;
  }

  /** Asks once, unless answers to the last questions are still missing. */
  void ask() {
    if (!channels.isLeaderKnown() || missing.get() > 0) {
      return;
    }
    take(
        "fences",
        FencesGrpc.newFutureStub(channels.toLeader())
            .withDeadlineAfter(ANSWER_MILLIS, TimeUnit.MILLISECONDS)
            .list(ListFencesRequest.newBuilder().setLimit(MOST_FENCES).build()),
        fences -> {
          feed.state("fences", "", Wire.json(fences));
          askForQueues(fences);
        });
    take(
        "leases",
        LeasesGrpc.newFutureStub(channels.toLeader())
            .withDeadlineAfter(ANSWER_MILLIS, TimeUnit.MILLISECONDS)
            .list(ListLeasesRequest.newBuilder().setLimit(MOST_LEASES).build()),
        leases -> feed.state("leases", "", Wire.json(leases)));
  }

  private void askForQueues(ListFencesResponse fences) {
    fences.getFencesList().stream()
        .filter(fence -> fence.getKind() == FenceKind.MINTED)
        .sorted((a, b) -> Long.compare(b.getCurrentToken(), a.getCurrentToken()))
        .limit(MOST_QUEUES)
        .map(FenceState::getFence)
        .forEach(
            name -> {
              askForQueue(name);
              askForHistory(name);
            });
  }

  private void askForHistory(String fence) {
    take(
        "fences",
        FencesGrpc.newFutureStub(channels.toLeader())
            .withDeadlineAfter(ANSWER_MILLIS, TimeUnit.MILLISECONDS)
            .history(FenceHistoryRequest.newBuilder().setFence(fence).build()),
        history -> feed.state("history", fence, Wire.json(history)));
  }

  private void askForQueue(String lock) {
    take(
        "fences",
        LocksGrpc.newFutureStub(channels.toLeader())
            .withDeadlineAfter(ANSWER_MILLIS, TimeUnit.MILLISECONDS)
            .list(ListPlacesRequest.newBuilder().setLock(lock).setLimit(MOST_PLACES).build()),
        places -> {
          JsonObject of = new JsonObject();
          of.addProperty("lock", lock);
          feed.state("places", lock, ClusterFeed.withMessage(of, "places", Wire.json(places)));
        });
  }

  /** A failure shows in the status of the leader; the next round asks again. */
  private <T extends Message> void take(
      String what, ListenableFuture<T> asked, Consumer<T> answered) {
    missing.incrementAndGet();
    Futures.addCallback(
        asked,
        new FutureCallback<T>() {
          @Override
          public void onSuccess(T answer) {
            try {
              answered.accept(answer); // It may ask more.
            } finally {
              missing.decrementAndGet();
            }
          }

          @Override
          public void onFailure(Throwable error) {
            if (Wire.isDenied(error)) {
              feed.state("denied", what, Wire.denied(what, error));
            }
            missing.decrementAndGet();
          }
        },
        MoreExecutors.directExecutor());
  }
}
