package dev.palisade.kv.edge.lease;

import dev.palisade.kv.access.Caller;
import dev.palisade.kv.edge.call.Arrival;
import dev.palisade.kv.edge.call.Reading;
import dev.palisade.kv.edge.call.Reads;
import dev.palisade.kv.edge.wire.WireOutcomes;
import dev.palisade.kv.state.auth.Need;
import dev.palisade.kv.state.auth.Needs;
import dev.palisade.kv.state.codec.RequestCodec;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Limits;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Request;
import dev.palisade.kv.state.lease.LeaseView;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.RenewLeasesRequest;
import dev.palisade.proto.kv.RenewLeasesResponse;
import dev.palisade.proto.kv.Result;
import dev.palisade.raft.core.Effect.Refusal;
import dev.palisade.raft.replica.PendingProposal;
import dev.palisade.raft.replica.Replica;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Renews leases. Most renewals are not log entries: a majority confirms that this node leads, in
 * the round that reads share, and the leader records the time. Those that {@link LeaseClock#renew}
 * cannot record go through the log.
 */
final class Renewal extends Reading implements PendingProposal<Outcome> {
  private final LeaseClock clock;
  private final UnansweredRenewals unanswered;
  private final Replica<Outcome> replica;
  private final TreeSet<Long> leases;

  private final RenewLeasesRequest request;
  private final RenewLeasesResponse.Builder response = RenewLeasesResponse.newBuilder();
  private final TreeMap<Long, Long> ttlMillis = new TreeMap<>();
  private ByteBuffer payload = ByteBuffer.allocate(0);
  private long nextHoldNanos;
  private volatile boolean isRecorded;

  /**
   * @throws IllegalArgumentException if it names too many leases, or tickets that do not fit them
   */
  Renewal(
      Operation operation,
      Arrival arrival,
      Reads reads,
      LeaseClock clock,
      UnansweredRenewals unanswered,
      Replica<Outcome> replica) {
    super(operation, arrival, reads);
    this.clock = clock;
    this.unanswered = unanswered;
    nextHoldNanos = arrival.nowNanos();
    this.replica = replica;
    request = operation.getRenewLeases();
    int count = request.getLeasesCount();
    if (count > Limits.LEASES_AT_ONCE) {
      throw new IllegalArgumentException(
          "%,d leases at once; renew at most %,d".formatted(count, Limits.LEASES_AT_ONCE));
    }
    if (request.getTicketsCount() != 0 && request.getTicketsCount() != count) {
      throw new IllegalArgumentException(
          "%,d tickets for %,d leases; give one for each lease, or none"
              .formatted(request.getTicketsCount(), count));
    }
    leases = new TreeSet<>(request.getLeasesList());
  }

  @Override
  protected List<Need> needs() {
    return Needs.ofLeases(List.copyOf(leases));
  }

  @Override
  public boolean mayOvertake() {
    return !state().mayChangeSoon(state().policy().callerOf(proof()), leases);
  }

  @Override
  protected void entered() {
    unanswered.add(this);
  }

  int size() {
    return leases.size();
  }

  /** Whether the clock has counted it for all of its leases. Any thread. */
  boolean isRecorded() {
    return isRecorded;
  }

  /** Gives its leases their time from now on, or from its arrival if it has failed. Keeps T3. */
  void hold(long nowNanos) {
    if (nowNanos - nextHoldNanos < 0 || denial() != null) {
      return;
    }
    long fromNanos = hasEnded() ? arrivedNanos() : nowNanos;
    long heldMillis = Limits.MOST_TTL_MILLIS;
    for (long id : leases) {
      LeaseView lease = state().ownership().lease(id);
      heldMillis =
          lease != null && clock.hold(lease, fromNanos)
              ? Math.min(heldMillis, lease.ttlMillis())
              : 0;
    }
    nextHoldNanos = nowNanos + heldMillis * 1_000_000 / 4;
  }

  @Override
  protected void read() {
    if (hasEnded()) {
      return;
    }
    long now = nowNanos();
    List<Long> throughLog = new ArrayList<>(0);
    for (long id : leases) {
      LeaseView lease = state().ownership().lease(id);
      if (lease == null) {
        response.addEnded(id);
        continue;
      }
      ttlMillis.put(id, lease.ttlMillis());
      if (!clock.renew(lease, now)) {
        throughLog.add(id);
      }
    }
    for (int i = 0; i < request.getTicketsCount(); i++) {
      if (state().ownership().holds(request.getLeases(i), request.getTickets(i))) {
        response.addHeldTickets(request.getTickets(i));
      }
    }
    if (throughLog.isEmpty()) {
      answer();
    } else {
      Caller caller = state().policy().callerOf(proof());
      payload =
          RequestCodec.encode(new Request(null, new Command.RenewLeases(throughLog)).by(caller));
      replica.propose(List.of(this));
    }
  }

  private void answer() {
    isRecorded = true;
    TreeSet<Long> ended = new TreeSet<>(response.getEndedList());
    for (long id : request.getWithTtl() ? request.getLeasesList() : List.<Long>of()) {
      response.addTtlMillis(ended.contains(id) ? 0 : ttlMillis.getOrDefault(id, 0L));
    }
    if (claim()) {
      acknowledge(Result.newBuilder().setRenewLeases(response));
    }
  }

  @Override
  public ByteBuffer payload() {
    return payload.duplicate();
  }

  @Override
  public void done(Outcome outcome) {
    if (outcome instanceof Outcome.LeasesRenewed(var ended)) {
      clock.renewedInLog(state().ownership(), leases, nowNanos());
      response.addAllEnded(ended);
      ttlMillis.replaceAll(this::shortestTtl);
      answer();
    } else if (claim()) {
      // The roles changed meanwhile, and the entry renewed nothing.
      Result.Builder refusal = Result.newBuilder();
      WireOutcomes.write(outcome, refusal);
      acknowledge(refusal);
    }
  }

  /** While the entry was in flight, another lease may have taken the id. */
  private long shortestTtl(long id, long before) {
    LeaseView lease = state().ownership().lease(id);
    return lease == null ? before : Math.min(before, lease.ttlMillis());
  }

  /** The client can send a renewal again, so it need not know whether this one took effect. */
  @Override
  public void unknown() {
    end(errorOf(Refusal.NOT_LEADER));
  }
}
