package dev.palisade.kv.edge;

import dev.palisade.kv.access.Caller;
import dev.palisade.kv.state.auth.Need;
import dev.palisade.kv.state.auth.Needs;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Limits;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Request;
import dev.palisade.kv.state.command.RequestCodec;
import dev.palisade.kv.state.lease.LeaseView;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.RenewLeasesResponse;
import dev.palisade.proto.kv.Result;
import dev.palisade.raft.replica.PendingProposal;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/**
 * Renews leases. Most renewals are not log entries: a majority confirms that this node leads, in
 * the round that reads share, and the leader records the time. Those that {@link LeaseClock#renew}
 * cannot record go through the log.
 */
final class Renewal extends Reading implements PendingProposal<Outcome> {
  private final TreeSet<Long> leases;
  private final RenewLeasesResponse.Builder response = RenewLeasesResponse.newBuilder();
  private ByteBuffer payload = ByteBuffer.allocate(0);

  /**
   * @throws IllegalArgumentException if it names too many leases
   */
  Renewal(Operation operation, long deadlineNanos, Reply reply, EdgeParts parts) {
    super(operation, deadlineNanos, reply, parts);
    int count = operation.getRenewLeases().getLeasesCount();
    if (count > Limits.LEASES_AT_ONCE) {
      throw new IllegalArgumentException(
          "%,d leases at once; renew at most %,d".formatted(count, Limits.LEASES_AT_ONCE));
    }
    leases = new TreeSet<>(operation.getRenewLeases().getLeasesList());
  }

  @Override
  List<Need> needs() {
    return Needs.ofLeases(List.copyOf(leases));
  }

  @Override
  void read() {
    if (hasEnded()) {
      return;
    }
    long now = parts().nowNanos();
    List<Long> throughLog = new ArrayList<>(0);
    for (long id : leases) {
      LeaseView lease = parts().ownership().lease(id);
      if (lease == null) {
        response.addEnded(id);
      } else if (!parts().leases().renew(lease, now)) {
        throughLog.add(id);
      }
    }
    if (throughLog.isEmpty()) {
      answer();
    } else {
      Caller caller = parts().policy().callerOf(proof());
      payload =
          RequestCodec.encode(new Request(null, new Command.RenewLeases(throughLog)).by(caller));
      parts().replica().propose(List.of(this));
    }
  }

  private void answer() {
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
      parts().leases().renewedInLog(parts().ownership(), leases, parts().nowNanos());
      response.addAllEnded(ended);
      answer();
    } else if (claim()) {
      // The roles changed meanwhile, and the entry renewed nothing.
      Result.Builder refusal = Result.newBuilder();
      WireOutcomes.write(outcome, refusal);
      acknowledge(refusal);
    }
  }

  /** The client can send a renewal again, so it need not know whether this one took effect. */
  @Override
  public void unknown() {
    end(parts().leadership().refusal(parts().nowNanos()));
  }
}
