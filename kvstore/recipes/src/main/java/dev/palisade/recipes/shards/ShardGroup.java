package dev.palisade.recipes.shards;

import dev.palisade.client.Lease;
import dev.palisade.client.LossReason;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.View;
import dev.palisade.recipes.internal.Defaults;
import dev.palisade.recipes.internal.Loop;
import java.time.Duration;
import java.util.BitSet;
import java.util.SortedSet;
import java.util.UUID;
import java.util.concurrent.Executor;

/**
 * This process as a member of a group, from {@link Shards#join} until it is closed. After an
 * outage, it joins again by itself. Thread-safe.
 */
public final class ShardGroup implements AutoCloseable {
  /** Changes wake the member at once; this serves its limits and pauses. */
  private static final Duration TICK = Duration.ofMillis(100);

  private final GroupKeys keys;
  private final ShardOptions options;
  private final ShardOwner self;
  private final ShardCounts counts;
  private final Loop loop;
  private final Membership membership;
  private final Planning planning;
  private final Ownerships ownerships;
  private final View view;

  /** Guarded by itself. */
  private final GroupState state;

  /** The shards of this member in the plan of {@link #plannedRevision}. */
  private BitSet planned = new BitSet();

  private long plannedRevision;
  private volatile boolean isLeaving;

  ShardGroup(
      PalisadeClient client,
      GroupKeys keys,
      ShardOptions options,
      ShardListener listener,
      Executor threads) {
    this.keys = keys;
    this.options = options;
    self = new ShardOwner(options.member == null ? randomName() : options.member, options.address);
    counts = new ShardCounts(keys.subject());
    state = new GroupState(keys);
    loop = new Loop(keys.subject(), this::step);
    membership = new Membership(client, keys, options, self, this::onLost);
    planning = new Planning(client, keys, options, self.member(), loop);
    ownerships =
        new Ownerships(
            client,
            keys,
            options.shards,
            self,
            loop,
            shard -> {
              counts.taken.increment();
              return new ShardRun(shard, listener, threads, options.stopLimit, counts, loop::wake);
            });
    view = client.view(keys.followed());
  }

  private static String randomName() {
    return Defaults.processName() + "-" + UUID.randomUUID().toString().substring(0, 8);
  }

  /** The first attempt runs on the caller's thread, so that the caller gets its error. */
  ShardGroup start() {
    try {
      view.addListener(
          (now, changes) -> {
            synchronized (state) {
              state.apply(now, changes);
            }
            loop.wake();
          });
      membership.enter();
    } catch (RuntimeException failure) {
      view.close();
      throw failure;
    }
    loop.start();
    return this;
  }

  private boolean step() {
    boolean isStopping = loop.isStopping();
    synchronized (state) {
      long now = System.nanoTime();
      membership.check(state, !isStopping);
      boolean isActive = membership.isShownBy(state) && view.isInTouch();
      Lease lease = isActive ? membership.lease() : null;
      boolean hasPlan = followPlan();
      ownerships.step(state, isStopping ? new BitSet() : planned, hasPlan ? lease : null, now);
      if (isStopping && ownerships.isIdle() && !(isLeaving && hasPlan && isListed())) {
        return false;
      }
      if (isActive && hasPlan) {
        planning.step(state, isStopping && isLeaving, now);
      } else {
        planning.restartGracePeriods();
      }
      if (!isStopping) {
        membership.enterAgain(state, loop, now);
      }
    }
    loop.await(TICK);
    return true;
  }

  private boolean isListed() {
    return membership.lease() != null
        && (!membership.isShownBy(state) || state.members().containsKey(self.member()));
  }

  /** Returns false if the plan is unreadable. The member then keeps what it has. */
  private boolean followPlan() {
    try {
      if (plannedRevision != state.planRevision()) {
        planned = state.plan().shardsOf(self.member());
        plannedRevision = state.planRevision();
        counts.planned = planned.cardinality();
      }
      return true;
    } catch (IllegalStateException unreadable) {
      loop.report(unreadable);
      return false;
    }
  }

  /** A client that closes waits for this, so the handlers stop before their shards move. */
  private void onLost(LossReason reason) {
    if (reason == LossReason.CLIENT_CLOSED) {
      close();
    } else {
      loop.wake();
    }
  }

  /** The name of this member. */
  public String member() {
    return self.member();
  }

  /** The shards whose handlers this member has started, and which it has not given up yet. */
  public SortedSet<Integer> owned() {
    return ownerships.owned();
  }

  /** As {@link #close}, but the other members get the shards at once. */
  public void leave() {
    isLeaving = true;
    close();
  }

  /**
   * Revokes all shards, and waits for their handlers up to the stop limit. The shards of a member
   * with {@linkplain ShardOptions#member a name} then wait for its restart, for the grace period.
   * Any other member {@linkplain #leave leaves}.
   */
  @Override
  public void close() {
    if (options.member == null) {
      isLeaving = true;
    }
    loop.stop(options.stopLimit.plus(options.ttl), membership::close);
    view.close();
  }

  String name() {
    return keys.name();
  }

  ShardCounts counts() {
    return counts;
  }

  long errors() {
    return loop.errors();
  }
}
