package dev.palisade.client.internal.engine;

import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.RenewLeasesRequest;
import dev.palisade.proto.kv.Result;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Renews leases for their holders, and tells each holder in time when it can no longer be sure.
 *
 * <pre>
 *   sent            renewal is due            sent + 0.99 TTL        sent + TTL
 *    |------ 1/3 ------|--- two more attempts ---|                       |
 *                                                lost: the holder hears   the store may give
 *                                                it from its own clock    it to another
 * </pre>
 *
 * <p>K1: a lease ends here before it can end in the store, whether anything answers or not. K2: a
 * window starts when its renewal was sent, never when the answer came. K3: a holder learns of its
 * loss once, and gets no call afterwards.
 *
 * <p>Leases that are due at about the same time share a message. Not thread-safe: everything comes
 * on one thread.
 */
public final class LeaseKeeper {
  private static final int MAX_LEASES = 1_024;
  private static final int BYTES_PER_LEASE = 20;
  private static final int ENVELOPE_BYTES = 32;

  /** How often the clocks are compared, to notice that the machine slept. */
  private static final long GLANCE_NANOS = 1_000_000_000;

  /** Between two glances, the clocks drift apart by less than this unless the machine sleeps. */
  private static final long SHORTEST_SLEEP_NANOS = 2_000_000;

  private static final long LONGEST_PAUSE_NANOS = 250_000_000;

  private final Timers timers;
  private final Supplier<ClockReading> clocks;
  private final Consumer<Call> sender;

  /** The leases, by the time at which something must happen to them. */
  private final TreeSet<Kept> byDue =
      new TreeSet<>(
          Comparator.<Kept>comparingLong(kept -> kept.dueNanos)
              .thenComparingLong(kept -> kept.order));

  private ClockReading lastGlance;
  private long arrivals;
  private boolean waking;
  private long wakeNanos;

  /** The user of a lease. It is called on the keeper's thread and must not block. */
  public interface Holder {
    /** Whether the lease is still wanted; while not, it is not renewed. */
    boolean wantsRenewal();

    /** The lease is certain for longer. */
    void renewed(LeaseWindow window);

    /** The ticket with which the lease holds a native lock; 0 for none. */
    default long ticket() {
      return 0;
    }

    /** A renewal has not confirmed the {@link #ticket}, or is refused, or takes long. */
    default void ticketInDoubt() {}

    /** The store has refused a renewal. The keeper tries again while the lease lasts. */
    default void refused(Error why) {}

    /** The lease may end soon, and is no longer renewed. */
    void lost(LeaseLoss loss);
  }

  /** One lease that is kept. */
  public final class Kept {
    private final long lease;
    private final Holder holder;
    private final long order = ++arrivals;

    /** The identity of the cluster that granted or last renewed it; 0 if it is unknown. */
    private long cluster;

    private LeaseWindow window;
    private long renewalNanos;
    private long dueNanos;
    private boolean renewing;
    private boolean unwanted;
    private boolean ended;

    private Kept(long lease, long cluster, LeaseWindow window, Holder holder) {
      this.lease = lease;
      this.cluster = cluster;
      this.window = window;
      this.holder = holder;
      renewalNanos = window.renewalNanos();
    }

    /** Stops renewing it, without telling its holder. */
    public void forget() {
      ended = true;
      byDue.remove(this);
    }

    private void lose(LeaseLoss loss) {
      // Keeps K3.
      if (!ended) {
        forget();
        holder.lost(loss);
      }
    }

    private void schedule(ClockReading now) {
      long end = now.monotonicNanos() + window.remainingNanos(now);
      dueNanos = renewing || renewalNanos - end > 0 ? end : renewalNanos;
      byDue.add(this);
    }

    private void renewed(LeaseWindow next, ClockReading now) {
      if (!ended) {
        byDue.remove(this);
        renewing = false;
        // Keeps K2: an answer can only make a lease longer.
        Invariant.check(
            next.safeUntilNanos() - window.safeUntilNanos() >= 0,
            "a renewal never shortens a lease",
            window.safeUntilNanos(),
            next.safeUntilNanos());
        window = next;
        renewalNanos = next.renewalNanos();
        schedule(now);
        holder.renewed(next);
      }
    }

    private void doubtTicketUnlessIn(Collection<Long> held) {
      long ticket = holder.ticket();
      if (!ended && ticket != 0 && !held.contains(ticket)) {
        holder.ticketInDoubt();
      }
    }

    /** Tries again soon; its end stays where it was. */
    private void retry(ClockReading now) {
      if (!ended) {
        byDue.remove(this);
        renewing = false;
        renewalNanos = now.monotonicNanos() + Math.min(window.ttlNanos() / 20, LONGEST_PAUSE_NANOS);
        schedule(now);
      }
    }
  }

  /**
   * @param clocks reads both clocks of this machine
   * @param sender takes a call and sends it soon
   */
  public LeaseKeeper(Timers timers, Supplier<ClockReading> clocks, Consumer<Call> sender) {
    this.timers = timers;
    this.clocks = clocks;
    this.sender = sender;
    lastGlance = clocks.get();
  }

  /**
   * Renews a lease from now on.
   *
   * @param cluster the identity of the cluster that granted it; 0 if it is unknown
   */
  public Kept keep(long lease, long cluster, LeaseWindow window, Holder holder) {
    if (byDue.isEmpty()) {
      lastGlance = clocks.get();
    }
    Kept kept = new Kept(lease, cluster, window, holder);
    kept.schedule(clocks.get());
    wakeForNext();
    return kept;
  }

  private void wakeForNext() {
    if (byDue.isEmpty()) {
      return;
    }
    long now = timers.nanoTime();
    long next = byDue.first().dueNanos;
    long at = next - now > GLANCE_NANOS ? now + GLANCE_NANOS : next;
    if (!waking || at - wakeNanos < 0) {
      waking = true;
      wakeNanos = at;
      timers.schedule(() -> wake(at), Math.max(0, at - now));
    }
  }

  private void wake(long at) {
    if (!waking || at != wakeNanos) {
      return; // An earlier one took its place.
    }
    waking = false;
    ClockReading now = clocks.get();
    loseWhatIsOver(now);
    renewWhatIsDue(now);
    wakeForNext();
  }

  /** Keeps K1. A sleep that a lease survives still brings its renewal and its end closer. */
  private void loseWhatIsOver(ClockReading now) {
    long sleptNanos = now.jumpNanosSince(lastGlance);
    boolean slept = sleptNanos > SHORTEST_SLEEP_NANOS;
    lastGlance = now;
    List<Kept> doubtful = new ArrayList<>();
    for (Kept kept : byDue) {
      if (!slept && kept.dueNanos - now.monotonicNanos() > 0) {
        break;
      }
      doubtful.add(kept);
    }
    for (Kept kept : doubtful) {
      LeaseLoss loss = kept.window.lossAt(now);
      if (loss != null) {
        kept.lose(kept.unwanted ? LeaseLoss.PROBE_FAILED : loss);
      } else if (byDue.remove(kept)) {
        kept.renewalNanos -= slept ? sleptNanos : 0;
        kept.schedule(now);
      }
    }
  }

  private void renewWhatIsDue(ClockReading now) {
    // A message names one cluster.
    Map<Long, List<Kept>> batches = new LinkedHashMap<>();
    for (Kept kept : List.copyOf(dueSoon(now.monotonicNanos()))) {
      if (kept.ended || kept.renewing) {
        continue;
      }
      kept.unwanted = !kept.holder.wantsRenewal();
      if (kept.unwanted) {
        kept.retry(now);
        continue;
      }
      if (kept.ended) {
        continue; // Its holder gave it up just now.
      }
      byDue.remove(kept);
      kept.renewing = true;
      kept.schedule(now);
      List<Kept> batch = batches.computeIfAbsent(kept.cluster, cluster -> new ArrayList<>());
      batch.add(kept);
      if (batch.size() == MAX_LEASES) {
        batches.remove(kept.cluster);
        sender.accept(new Renewal(batch));
      }
    }
    batches.values().forEach(batch -> sender.accept(new Renewal(batch)));
  }

  /** Those that are due, and those that are due so soon that they can share the message. */
  private List<Kept> dueSoon(long nowNanos) {
    List<Kept> due = new ArrayList<>();
    for (Kept kept : byDue) {
      if (kept.dueNanos - nowNanos > (due.isEmpty() ? 0 : kept.window.ttlNanos() / 30)) {
        break;
      }
      due.add(kept);
    }
    return due;
  }

  /** One message for several leases, sent again until it is answered or useless. */
  private final class Renewal extends Call {
    private final List<Kept> leases;
    private final long cluster;
    private ClockReading sent = clocks.get();

    Renewal(List<Kept> leases) {
      super(Kind.REPEATABLE, latestEnd(leases), ENVELOPE_BYTES + BYTES_PER_LEASE * leases.size());
      this.leases = leases;
      cluster = leases.get(0).cluster;
      if (leases.stream().anyMatch(kept -> kept.holder.ticket() != 0)) {
        timers.schedule(this::doubtIfUnanswered, leases.get(0).window.ttlNanos() / 3);
      }
    }

    /** A renewal that goes through the log may wait while the store still answers reads. */
    private void doubtIfUnanswered() {
      if (!hasEnded()) {
        leases.forEach(kept -> kept.doubtTicketUnlessIn(List.of()));
      }
    }

    @Override
    boolean isRenewal() {
      return true;
    }

    @Override
    long neededByNanos() {
      long earliest = deadlineNanos;
      for (Kept kept : leases) {
        long end = kept.window.safeUntilNanos();
        earliest = !kept.ended && end - earliest < 0 ? end : earliest;
      }
      return earliest;
    }

    private static long latestEnd(List<Kept> leases) {
      long latest = leases.get(0).window.safeUntilNanos();
      for (Kept kept : leases) {
        long end = kept.window.safeUntilNanos();
        latest = end - latest > 0 ? end : latest;
      }
      return latest;
    }

    @Override
    protected void fill(Operation.Builder operation) {
      // Keeps K2. An answer belongs to the latest attempt: earlier ones were taken off their links.
      sent = clocks.get();
      RenewLeasesRequest.Builder request = RenewLeasesRequest.newBuilder();
      // A lease that has ended here must not live any longer in the store.
      for (Kept kept : leases) {
        if (!kept.ended) {
          request.addLeases(kept.lease).addTickets(kept.holder.ticket());
        }
      }
      if (request.getTicketsList().stream().allMatch(ticket -> ticket == 0)) {
        request.clearTickets();
      }
      operation.setRenewLeases(request).setCluster(cluster);
    }

    @Override
    protected void answered(Result result) {
      List<Long> ended = result.getRenewLeases().getEndedList();
      Set<Long> held = new TreeSet<>(result.getRenewLeases().getHeldTicketsList());
      ClockReading now = clocks.get();
      long answeredBy = result.getCluster() == 0 ? cluster : result.getCluster();
      boolean isRestored = cluster != 0 && answeredBy != cluster;
      for (Kept kept : leases) {
        kept.cluster = answeredBy;
        LeaseLoss late = kept.window.lossAt(now);
        if (!ended.isEmpty() && ended.contains(kept.lease)) {
          kept.lose(isRestored ? LeaseLoss.CLUSTER_CHANGED : LeaseLoss.ENDED);
        } else if (late != null) {
          kept.lose(late); // The holder may have seen the loss already, and stopped its work.
        } else {
          kept.renewed(new LeaseWindow(sent, kept.window.ttlNanos()), now);
          kept.doubtTicketUnlessIn(held);
        }
      }
      wakeForNext();
    }

    @Override
    protected void refused(Error error) {
      if (error.hasOtherCluster()) {
        leases.forEach(kept -> kept.lose(LeaseLoss.CLUSTER_CHANGED));
      }
      leases.stream().filter(kept -> !kept.ended).forEach(kept -> kept.holder.refused(error));
      leases.forEach(kept -> kept.doubtTicketUnlessIn(List.of()));
      tryAgain();
    }

    @Override
    protected void timedOut(String why, @Nullable Error last) {
      tryAgain();
    }

    private void tryAgain() {
      ClockReading now = clocks.get();
      leases.forEach(kept -> kept.retry(now));
      wakeForNext();
    }

    @Override
    protected void unknown(String why, @Nullable Error last) {
      throw new IllegalStateException("a renewal has no unknown outcome: " + why);
    }

    @Override
    protected void closed() {
      leases.forEach(kept -> kept.lose(LeaseLoss.CLIENT_CLOSED));
    }
  }
}
