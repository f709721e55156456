package dev.palisade.sim.client;

import com.google.protobuf.ByteString;
import dev.palisade.client.internal.engine.Call;
import dev.palisade.client.internal.engine.ClientEngine;
import dev.palisade.client.internal.engine.EngineSettings;
import dev.palisade.proto.kv.AcquireRequest;
import dev.palisade.proto.kv.AwaitRequest;
import dev.palisade.proto.kv.AwaitResponse;
import dev.palisade.proto.kv.GrantLeaseRequest;
import dev.palisade.proto.kv.Guard;
import dev.palisade.proto.kv.LeaveRequest;
import dev.palisade.proto.kv.LockMode;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.PutRequest;
import dev.palisade.proto.kv.ReleaseRequest;
import dev.palisade.proto.kv.RenewLeasesRequest;
import dev.palisade.proto.kv.Result;
import dev.palisade.sim.oracle.LeaseOracle;
import dev.palisade.sim.world.Rng;
import dev.palisade.sim.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A user of leases and locks, with the production engine of the client. It takes a lease and renews
 * it, acquires a lock or waits for it, writes with its token, and releases the lock. Sometimes it
 * renews late, or stops renewing and continues to write. Not thread-safe.
 */
public final class SimLockUser {
  private static final long MILLI = 1_000_000;
  private static final long CALL_NANOS = 3_000 * MILLI;
  private static final int HOLD_MILLIS = 1_000;
  private static final int PERMITS = 3;

  /** The locks, by the mode in which all clients take them. */
  private static final List<LockMode> MODES =
      List.of(LockMode.EXCLUSIVE, LockMode.EXCLUSIVE, LockMode.SHARED, LockMode.PERMITS);

  private final World world;
  private final Rng rng;
  private final String name;
  private final LeaseOracle holders;
  private final ClientEngine engine;
  private final TokenWatcher watcher;
  private boolean choosesIds;
  private boolean stopping;
  private int busy;
  private long written;

  /** A lease, with the lock for which it was taken. */
  private static final class Tenure {
    final long lease;
    final long ttlNanos;
    final LockMode mode;
    boolean isRenewing = true;

    /** Its client only renews it. */
    boolean isOnlyKept;

    long ticket;
    long token;

    Tenure(long lease, long ttlNanos, LockMode mode) {
      this.lease = lease;
      this.ttlNanos = ttlNanos;
      this.mode = mode;
    }

    String lock() {
      return nameOf(mode);
    }
  }

  public SimLockUser(World world, int number, OutcomeCounts counts) {
    this.world = world;
    this.rng = Rng.of(world.seed(), "owner " + number);
    this.name = "o" + number;
    this.holders = world.oracles().holders();
    this.watcher = new TokenWatcher(world, name, counts);
    world.oracles().applied().tokenEnds().follow(nameOf(LockMode.EXCLUSIVE));
    List<String> endpoints = new ArrayList<>();
    world.nodes().forEach(node -> endpoints.add(node.endpoint()));
    engine =
        new ClientEngine(
            new EngineSettings(endpoints, 500, 250, 60_000),
            new SimTimers(world.scheduler()),
            rng::next,
            new SimStreams(world, rng, counts));
  }

  private static String nameOf(LockMode mode) {
    return "own/" + mode.name().charAt(0);
  }

  /** Lets it choose the ids of half of its leases, once the cluster has feature level 4. */
  public void chooseLeaseIds() {
    choosesIds = true;
  }

  /** Any number, so also negative or above all later ids of the store; 0 lets the store choose. */
  private long nextLeaseId() {
    return choosesIds && rng.chance(0.5) ? rng.next() : 0;
  }

  /** Takes a lease soon. */
  public void start() {
    later(rng.around(300 * MILLI), this::takeLease);
  }

  /** Stops renewing, so everything that it has must expire. */
  public void stop() {
    stopping = true;
  }

  /** Whether nothing is pending: no call, and no watch that should have ended with its token. */
  public boolean isIdle() {
    return busy == 0 && watcher.isIdle();
  }

  private long now() {
    return world.scheduler().nowNanos();
  }

  private void later(long nanos, Runnable action) {
    world.scheduler().after(nanos, action);
  }

  private void send(
      Call.Kind kind, Consumer<Operation.Builder> request, Consumer<@Nullable Result> ended) {
    send(call(kind, request, ended));
  }

  private void send(OwnerCall call) {
    busy++;
    engine.add(call);
    engine.flush();
  }

  private OwnerCall call(
      Call.Kind kind, Consumer<Operation.Builder> request, Consumer<@Nullable Result> ended) {
    return new OwnerCall(
        kind,
        now() + CALL_NANOS,
        request,
        result -> {
          busy--;
          // Not now: the engine is still ending other calls.
          later(0, () -> ended.accept(result));
        });
  }

  private void note(String what) {
    world.trace().note(name + " " + what);
  }

  private void takeLease() {
    long chosen = nextLeaseId();
    if (stopping) {
      return;
    }
    long ttlMillis = rng.pick(List.of(300L, 1_000L, 2_500L, 6_000L));
    long sent = now();
    send(
        Call.Kind.MUTATION,
        operation -> {
          GrantLeaseRequest.Builder grant =
              GrantLeaseRequest.newBuilder().setLease(chosen).setTtlMillis(ttlMillis);
          operation.setGrantLease(grant);
        },
        result -> {
          if (result == null) {
            start();
            return;
          }
          Tenure tenure =
              new Tenure(result.getGrantLease().getLease(), ttlMillis * MILLI, rng.pick(MODES));
          note("has lease " + tenure.lease + " of " + ttlMillis + " ms");
          holders.renewed(tenure.lease, name, tenure.ttlNanos, sent);
          renewLater(tenure);
          if (rng.chance(0.3)) {
            tenure.isOnlyKept = true;
          } else {
            acquire(tenure);
          }
        });
  }

  /**
   * Usually in time, sometimes so late that the lease may have expired, and sometimes not at all.
   */
  private void renewLater(Tenure tenure) {
    double luck = rng.between(0, 1_000) / 1_000.0;
    if (luck < 0.04) {
      note("stops renewing lease " + tenure.lease);
      endRenewals(tenure);
      return;
    }
    long wait = tenure.ttlNanos / 3;
    if (luck < 0.15) {
      // So that it meets the entry that ends the lease.
      wait = tenure.ttlNanos + rng.between(-20 * MILLI, 60 * MILLI);
    } else if (luck < 0.3) {
      wait = rng.between(tenure.ttlNanos / 2, tenure.ttlNanos);
    }
    later(wait, () -> renew(tenure));
  }

  private void endRenewals(Tenure tenure) {
    tenure.isRenewing = false;
    if (tenure.isOnlyKept) {
      start();
    }
  }

  private void renew(Tenure tenure) {
    if (stopping || !tenure.isRenewing) {
      return;
    }
    long sent = now();
    send(
        Call.Kind.REPEATABLE,
        operation ->
            operation.setRenewLeases(RenewLeasesRequest.newBuilder().addLeases(tenure.lease)),
        result -> {
          if (result != null && result.getRenewLeases().getEndedCount() > 0) {
            note("lost lease " + tenure.lease);
            endRenewals(tenure);
            return;
          }
          if (result != null) {
            holders.renewed(tenure.lease, name, tenure.ttlNanos, sent);
          }
          renewLater(tenure);
        });
  }

  /** Sometimes twice with one lease, like a client that never received the first answer. */
  private void acquire(Tenure tenure) {
    if (rng.chance(0.1)) {
      AcquireRequest again =
          AcquireRequest.newBuilder()
              .setLock(tenure.lock())
              .setLease(tenure.lease)
              .setHolder(name)
              .setMode(tenure.mode)
              .setLimit(tenure.mode == LockMode.PERMITS ? PERMITS : 0)
              .build();
      send(Call.Kind.MUTATION, operation -> operation.setAcquire(again), _ -> {});
    }
    AcquireRequest.Builder request =
        AcquireRequest.newBuilder()
            .setLock(tenure.lock())
            .setLease(tenure.lease)
            .setHolder(name)
            .setMode(tenure.mode);
    if (tenure.mode == LockMode.PERMITS) {
      request.setPermits(1 + rng.below(2)).setLimit(PERMITS);
    }
    send(
        Call.Kind.MUTATION,
        operation -> operation.setAcquire(request),
        result -> {
          if (result == null) {
            giveUp(tenure);
            return;
          }
          tenure.ticket = result.getAcquire().getTicket();
          if (result.getAcquire().getToken() > 0) {
            hold(tenure, result.getAcquire().getToken());
          } else {
            await(tenure);
          }
        });
  }

  private void await(Tenure tenure) {
    if (stopping || rng.chance(0.05)) {
      leave(tenure);
      return;
    }
    AwaitRequest.Builder request =
        AwaitRequest.newBuilder()
            .setLock(tenure.lock())
            .setTicket(tenure.ticket)
            .setAtMostMillis(HOLD_MILLIS);
    send(
        Call.Kind.REPEATABLE,
        operation -> operation.setAwait(request),
        result -> {
          AwaitResponse place = result == null ? null : result.getAwait();
          if (place == null || place.getPosition() > 0) {
            await(tenure);
          } else if (place.getToken() > 0) {
            hold(tenure, place.getToken());
          } else {
            giveUp(tenure);
          }
        });
  }

  private void leave(Tenure tenure) {
    send(
        Call.Kind.MUTATION,
        operation -> {
          LeaveRequest.Builder leave =
              LeaveRequest.newBuilder().setLock(tenure.lock()).setTicket(tenure.ticket);
          operation.setLeave(leave);
        },
        _ -> giveUp(tenure));
  }

  private void hold(Tenure tenure, long token) {
    note("holds " + tenure.lock() + " with token " + token);
    tenure.token = token;
    boolean isExclusive = tenure.mode == LockMode.EXCLUSIVE;
    if (isExclusive) {
      watcher.granted(tenure.lock(), token);
    }
    holders.granted(tenure.lock(), isExclusive, tenure.lease, tenure.ticket, token);
    if (!isExclusive && Rng.of(world.seed(), "protected locks").chance(0.5)) {
      protect(tenure.lock());
    }
    work(tenure, 1 + rng.below(6));
  }

  /** From now on, only holders of permits may write below their lock, and readers may not. */
  private void protect(String lock) {
    ByteString prefix = ByteString.copyFromUtf8(lock + "/");
    send(
        Call.Kind.MUTATION,
        operation -> operation.getProtectBuilder().setPrefix(prefix).setFence(lock),
        _ -> {});
  }

  /** Writes with the token, even if the lease may have ended; the store must refuse such writes. */
  private void work(Tenure tenure, int writes) {
    if (writes == 0 || stopping) {
      release(tenure);
      return;
    }
    PutRequest.Builder put =
        PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(tenure.lock() + "/" + rng.below(3)))
            .setValue(ByteString.copyFromUtf8(name + "-" + ++written))
            .addGuards(guard(tenure));
    if (rng.chance(0.3)) {
      put.setLease(tenure.lease);
    }
    later(
        rng.around(tenure.ttlNanos / 6),
        () -> {
          OwnerCall write =
              call(
                  Call.Kind.MUTATION,
                  operation -> operation.setPut(put),
                  _ -> work(tenure, writes - 1));
          boolean isZombie = holders.hasExpired(tenure.lease);
          send(isZombie ? write.whenFenced(() -> holders.zombieRefused(tenure.lease)) : write);
        });
  }

  private static Guard.Builder guard(Tenure tenure) {
    return Guard.newBuilder().setFence(tenure.lock()).setToken(tenure.token);
  }

  private void release(Tenure tenure) {
    if (rng.chance(0.3)) {
      giveUp(tenure); // As if it had died.
      return;
    }
    holders.gaveUp(tenure.lock(), tenure.token);
    send(
        Call.Kind.MUTATION,
        operation -> {
          ReleaseRequest.Builder release = ReleaseRequest.newBuilder().setGuard(guard(tenure));
          operation.setRelease(release);
        },
        _ -> giveUp(tenure));
  }

  /** Lets the lease expire, and starts again with a new one. */
  private void giveUp(Tenure tenure) {
    tenure.isRenewing = false;
    start();
  }
}
