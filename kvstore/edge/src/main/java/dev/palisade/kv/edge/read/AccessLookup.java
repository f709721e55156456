package dev.palisade.kv.edge.read;

import dev.palisade.kv.access.Policy;
import dev.palisade.kv.access.Verb;
import dev.palisade.kv.edge.call.Arrival;
import dev.palisade.kv.edge.call.Reading;
import dev.palisade.kv.edge.call.Reads;
import dev.palisade.kv.edge.read.RangeReader.LongRead;
import dev.palisade.kv.edge.wire.WireAccess;
import dev.palisade.kv.edge.wire.WireErrors;
import dev.palisade.kv.state.Holding;
import dev.palisade.kv.state.StateView;
import dev.palisade.kv.state.auth.Need;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.Result;
import java.util.List;

/**
 * Reads all roles and principals, or who the caller is. The list can be long, so another thread
 * than the applying one makes it.
 */
public final class AccessLookup extends Reading {
  private final Lookups lookups;
  private final boolean isList;

  public AccessLookup(Operation operation, Arrival arrival, Reads reads, Lookups lookups) {
    super(operation, arrival, reads);
    this.lookups = lookups;
    isList = operation.hasListAccess();
  }

  @Override
  protected List<Need> needs() {
    return isList ? List.of(new Need.OfCluster(Verb.ADMIN)) : List.of();
  }

  @Override
  protected void read() {
    Policy policy = state().policy();
    if (isList) {
      StateView view = state().view();
      long version = state().accessVersion();
      List<Holding> holdings = state().holdings();
      lookups.readLong(
          connection(), view, LongRead.of(_ -> list(policy, version, holdings), this::listFailed));
    } else if (!hasRoom(true)) {
      end(WireErrors.answersWait());
    } else if (claim()) {
      acknowledge(Result.newBuilder().setWho(WireAccess.who(policy, policy.callerOf(proof()))));
    }
  }

  /** Lists the roles and principals as of the moment when the read became ready. */
  private void list(Policy policy, long version, List<Holding> holdings) {
    if (!hasRoom(false)) {
      end(WireErrors.answersWait());
    } else if (claim()) {
      acknowledge(
          Result.newBuilder().setListAccess(WireAccess.list(policy, holdings).setVersion(version)));
    }
    lookups.longReadEnded();
  }

  private void listFailed(String why) {
    end(WireErrors.overloaded(why));
    lookups.longReadEnded();
  }
}
