package dev.palisade.client;

import com.google.protobuf.ByteString;
import dev.palisade.client.internal.engine.Call;
import dev.palisade.proto.kv.AcquireRequest;
import dev.palisade.proto.kv.AcquireResponse;
import dev.palisade.proto.kv.AwaitRequest;
import dev.palisade.proto.kv.AwaitResponse;
import dev.palisade.proto.kv.FenceState;
import dev.palisade.proto.kv.KeyRead;
import dev.palisade.proto.kv.ListPlacesRequest;
import dev.palisade.proto.kv.ListPlacesResponse;
import dev.palisade.proto.kv.ObserveRequest;
import dev.palisade.proto.kv.ObserveResponse;
import dev.palisade.proto.kv.ProclaimRequest;
import dev.palisade.proto.kv.Result;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The requests about locks and elections. */
final class LockRequests {
  /** What the leader may need beyond the time for which it holds an answer back. */
  static final Duration SPARE = Duration.ofSeconds(10);

  private LockRequests() {}

  /**
   * Asks for a lock, or a place in its queue.
   *
   * @param atMost the call ends after this long
   * @param spares gets the id for a later lease
   * @param grant not null if the lease has a spare id, and begins with this request
   */
  static Request<LockKind.Place> acquire(
      String lock,
      long lease,
      AcquireOptions options,
      Duration atMost,
      SpareLeases spares,
      @Nullable FirstSend grant) {
    AcquireRequest acquire =
        AcquireRequest.newBuilder()
            .setLock(Utf8.checked("lock name", lock))
            .setLease(lease)
            .setHolder(options.holder())
            .setMode(options.mode())
            .setPermits(options.permits())
            .setLimit(options.limit())
            .setOnlyIfFree(options.waitsNot())
            .setWantsSpareLease(true)
            .addAllReadKeys(options.readKeys())
            .setGrantTtlMillis(grant == null ? 0 : options.ttl().toMillis())
            .build();
    return new Request<>(
        Result.OutcomeCase.ACQUIRE,
        Call.Kind.MUTATION,
        Optional.of(atMost),
        acquire,
        operation -> {
          if (grant != null) {
            grant.note();
          }
          operation.setAcquire(acquire);
        },
        result -> {
          AcquireResponse answer = result.getAcquire();
          spares.add(answer.getSpareLease(), result.getCluster());
          return place(
              answer.getTicket(),
              answer.getToken(),
              true,
              answer.getState(),
              answer.getReadsList());
        });
  }

  /**
   * Asks for a place in the queue; the leader answers when it no longer waits.
   *
   * @param keys whose values come with the token
   */
  static Request<LockKind.Place> await(String lock, LockKind.Look look, List<ByteString> keys) {
    long ticket = look.place().ticket();
    AwaitRequest await =
        AwaitRequest.newBuilder()
            .setLock(lock)
            .setTicket(ticket)
            .setFollowsAcquire(look.followsJoin())
            .setAtMostMillis((int) look.atMost().toMillis())
            .addAllReadKeys(keys)
            .build();
    return new Request<>(
            Result.OutcomeCase.AWAIT,
            Call.Kind.REPEATABLE,
            Optional.of(look.timeout()),
            await,
            operation -> operation.setAwait(await),
            result -> {
              AwaitResponse answer = result.getAwait();
              return place(
                  ticket,
                  answer.getToken(),
                  answer.getPosition() != 0,
                  answer.getState(),
                  answer.getReadsList());
            })
        .withPatience(look.atMost());
  }

  private static LockKind.Place place(
      long ticket, long token, boolean exists, FenceState holder, List<KeyRead> reads) {
    return new LockKind.Place(
        ticket, token, exists && token == 0, holder, ByteString.EMPTY, 0, reads);
  }

  /** Returns the revision of the value. */
  static Request<Long> proclaim(FenceToken token, Bytes value) {
    ProclaimRequest proclaim =
        ProclaimRequest.newBuilder()
            .setGuard(KvRequests.guard(token))
            .setValue(value.content())
            .build();
    return Request.mutation(
        Result.OutcomeCase.PROCLAIM,
        proclaim,
        operation -> operation.setProclaim(proclaim),
        result -> result.getProclaim().getRevision());
  }

  /**
   * Asks who holds a lock; the leader answers when that differs from what was seen.
   *
   * @param seen the last answer; the default instance at first
   * @param atMost the answer comes after this long in any case; zero for an ordinary call that does
   *     not wait, under the client's timeout
   */
  static Request<ObserveResponse> observe(String lock, ObserveResponse seen, Duration atMost) {
    ObserveRequest observe =
        ObserveRequest.newBuilder()
            .setLock(Utf8.checked("lock name", lock))
            .setSeenToken(seen.getToken())
            .setSeenHeld(seen.getHeld())
            .setSeenValueRevision(seen.getValueRevision())
            .setAtMostMillis((int) atMost.toMillis())
            .build();
    return new Request<>(
            Result.OutcomeCase.OBSERVE,
            Call.Kind.REPEATABLE,
            atMost.isZero() ? Optional.empty() : Optional.of(atMost.plus(SPARE)),
            observe,
            operation -> operation.setObserve(observe),
            Result::getObserve)
        .withPatience(atMost);
  }

  static Optional<Leader> leaderOf(String election, ObserveResponse answer, long cluster) {
    if (!answer.getHeld()) {
      return Optional.empty();
    }
    ByteString value = answer.getValue();
    return Optional.of(
        new Leader(
            answer.getState().getHolder(),
            new FenceToken(election, answer.getToken(), cluster),
            Bytes.of(value),
            new Hlc(answer.getState().getSinceHlc())));
  }

  static Request<LockQueue> places(String lock, long afterTicket) {
    ListPlacesRequest list =
        ListPlacesRequest.newBuilder()
            .setLock(Utf8.checked("lock name", lock))
            .setAfterTicket(afterTicket)
            .build();
    return Request.repeatable(
        Result.OutcomeCase.LIST_PLACES,
        list,
        operation -> operation.setListPlaces(list),
        result -> {
          ListPlacesResponse page = result.getListPlaces();
          return new LockQueue(
              page.getPlacesList().stream()
                  .map(
                      place ->
                          new LockQueue.Place(
                              place.getTicket(),
                              place.getToken(),
                              place.getPosition(),
                              place.getLease(),
                              place.getHolder()))
                  .toList(),
              page.getWaiting(),
              page.getMore());
        });
  }
}
