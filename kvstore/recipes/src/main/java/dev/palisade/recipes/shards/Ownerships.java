package dev.palisade.recipes.shards;

import dev.palisade.client.BranchResult;
import dev.palisade.client.FenceResult;
import dev.palisade.client.FenceToken;
import dev.palisade.client.GetResult;
import dev.palisade.client.KeyRange;
import dev.palisade.client.KeyValue;
import dev.palisade.client.Lease;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.Txn;
import dev.palisade.client.TxnStep;
import dev.palisade.client.WriteOptions;
import dev.palisade.recipes.internal.Loop;
import dev.palisade.recipes.internal.StoredForm;
import java.util.BitSet;
import java.util.Queue;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Takes and releases the shards of one member, side by side. Each takes one entry of the log. Only
 * the member's thread calls it.
 *
 * <ol>
 *   <li>A member takes a shard only while no other has the owner's key, which ends with its lease.
 *   <li>One transaction puts that key, reads the checkpoint and grants the token. The grant ends
 *       the former owner's token, so no write falls between that read and the new owner's work.
 * </ol>
 *
 * <p>The token has no lease itself, because one lease can hold only 1,000 fences.
 */
final class Ownerships {
  private static final int MAX_IN_FLIGHT = 512;
  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final long FIRST_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long LONGEST_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(30);

  /** What this member does about one shard. */
  private static final class Slot {
    final int id;
    @Nullable ShardRun run;
    boolean isInFlight;
    boolean isReleasing;
    long notBeforeNanos = System.nanoTime();
    long takenNanos;

    /** The pause after the last failure of the handler. */
    long pauseNanos;

    /** A key of this member up to this revision is released, even if the state still shows it. */
    long releasedRevision;

    Slot(int id) {
      this.id = id;
    }
  }

  private final PalisadeClient client;
  private final GroupKeys keys;
  private final ShardOwner self;
  private final Loop loop;
  private final Function<Shard, ShardRun> starter;
  private final Slot[] slots;
  private final Queue<Runnable> answers = new ConcurrentLinkedQueue<>();
  private final SortedSet<Integer> owned = new ConcurrentSkipListSet<>();
  private int inFlight;

  Ownerships(
      PalisadeClient client,
      GroupKeys keys,
      int shards,
      ShardOwner self,
      Loop loop,
      Function<Shard, ShardRun> starter) {
    this.client = client;
    this.keys = keys;
    this.self = self;
    this.loop = loop;
    this.starter = starter;
    slots = IntStream.range(0, shards).mapToObj(Slot::new).toArray(Slot[]::new);
  }

  /** For any thread. A copy constructor would fail if the set shrinks meanwhile. */
  SortedSet<Integer> owned() {
    return owned.stream().collect(Collectors.toCollection(TreeSet::new));
  }

  /** Whether no handler runs, and none is about to. */
  boolean isIdle() {
    return owned.isEmpty() && inFlight == 0;
  }

  /**
   * Brings each shard one step closer to the plan.
   *
   * @param lease null while this member may take nothing
   */
  void step(GroupState state, BitSet wanted, @Nullable Lease lease, long now) {
    for (Runnable answer = answers.poll(); answer != null; answer = answers.poll()) {
      answer.run();
    }
    for (Slot slot : slots) {
      ShardRun run = slot.run;
      if (run != null) {
        tend(slot, run, state, wanted.get(slot.id), now);
      } else if (lease != null && maySend(slot, now)) {
        claim(slot, state, wanted.get(slot.id), lease);
      }
    }
  }

  private void tend(Slot slot, ShardRun run, GroupState state, boolean isWanted, long now) {
    Shard shard = run.shard();
    KeyValue owner = state.owner(slot.id);
    boolean lacksKey = owner == null || owner.lease() != shard.lease().id();
    if (lacksKey && !slot.isReleasing && state.revision() > shard.token().token()) {
      shard.lose(); // Somebody has deleted the key.
    }
    if (!run.step(isWanted, now) || slot.isInFlight) {
      return;
    }
    if (!shard.lease().isHeld()) {
      forget(slot, run);
    } else if (maySend(slot, now)) {
      slot.isReleasing = true;
      Txn release = release(slot, shard.lease(), shard.token().token());
      FenceToken token = shard.token();
      if (token.cluster() == client.cluster()) {
        Txn ofToken = client.txn().ifLive(token).then(TxnStep.releaseFence(token));
        release.then(TxnStep.nested(ofToken));
      }
      send(
          slot,
          release,
          result -> {
            slot.releasedRevision = token.token();
            forget(slot, run);
          });
    }
  }

  private void forget(Slot slot, ShardRun run) {
    run.shard().lose();
    slot.run = null;
    slot.isReleasing = false;
    owned.remove(slot.id);
    if (run.hasFailed()) {
      long now = System.nanoTime();
      boolean ranLong = now - slot.takenNanos > LONGEST_PAUSE_NANOS;
      long doubled = Math.max(FIRST_PAUSE_NANOS, ranLong ? 0 : 2 * slot.pauseNanos);
      slot.pauseNanos = Math.min(doubled, LONGEST_PAUSE_NANOS);
      slot.notBeforeNanos = now + slot.pauseNanos;
    }
  }

  /** A key of this member without a run is left from a call whose outcome was unknown. */
  private void claim(Slot slot, GroupState state, boolean isWanted, Lease lease) {
    KeyValue owner = state.owner(slot.id);
    if (owner != null && owner.lease() != lease.id()) {
      return;
    }
    long leftOver =
        owner == null || owner.modRevision() <= slot.releasedRevision ? 0 : owner.modRevision();
    if (isWanted) {
      take(slot, lease, leftOver, state.planRevision());
    } else if (leftOver != 0) {
      send(slot, release(slot, lease, leftOver), result -> slot.releasedRevision = leftOver);
    }
  }

  private void take(Slot slot, Lease lease, long ownerRevision, long planRevision) {
    String prefix = keys.data(slot.id);
    Txn take =
        client
            .txn()
            .ifModRevisionEquals(keys.owner(slot.id), ownerRevision)
            .ifModRevisionEquals(keys.plan(), planRevision)
            .thenGet(prefix + Shard.CHECKPOINT)
            .thenPut(
                keys.owner(slot.id), StoredForm.write(self), WriteOptions.none().attachedTo(lease))
            .then(TxnStep.grantFence(keys.fence(slot.id), self.member()));
    send(
        slot,
        take,
        result -> {
          if (!result.succeeded()) {
            slot.notBeforeNanos = System.nanoTime() + RETRY_NANOS;
          } else if (lease.isHeld() && !loop.isStopping()) {
            GetResult checkpoint = (GetResult) result.results().get(0);
            FenceToken token = ((FenceResult) result.results().get(2)).token().orElseThrow();
            owned.add(slot.id);
            slot.takenNanos = System.nanoTime();
            slot.run = starter.apply(new Shard(client, slot.id, prefix, token, lease, checkpoint));
          }
        });
  }

  /** It names a revision, so that it cannot end a later ownership if it arrives late. */
  private Txn release(Slot slot, Lease lease, long upToRevision) {
    String key = keys.owner(slot.id);
    return client
        .txn()
        .ifLease(KeyRange.key(key), Txn.Operator.EQUAL, lease.id())
        .ifNumbers(KeyRange.key(key), Txn.Field.MOD_REVISION, Txn.Operator.LESS, upToRevision + 1)
        .thenDelete(key);
  }

  private boolean maySend(Slot slot, long now) {
    return !slot.isInFlight && inFlight < MAX_IN_FLIGHT && now - slot.notBeforeNanos >= 0;
  }

  private void send(Slot slot, Txn txn, Consumer<BranchResult> onResult) {
    var unused =
        txn.commitStepsAsync()
            .whenComplete(
                (result, failure) -> {
                  answers.add(
                      () -> {
                        slot.isInFlight = false;
                        inFlight--;
                        if (failure == null) {
                          onResult.accept(result);
                        } else {
                          slot.notBeforeNanos = System.nanoTime() + loop.report(failure).toNanos();
                        }
                      });
                  loop.wake();
                });
    slot.isInFlight = true;
    inFlight++;
  }
}
