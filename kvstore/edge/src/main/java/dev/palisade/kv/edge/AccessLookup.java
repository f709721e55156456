package dev.palisade.kv.edge;

import dev.palisade.kv.access.Policy;
import dev.palisade.kv.access.Verb;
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
final class AccessLookup extends Reading {
  private final boolean isList;

  AccessLookup(Operation operation, long deadlineNanos, Reply reply, EdgeParts parts) {
    super(operation, deadlineNanos, reply, parts);
    isList = operation.hasListAccess();
  }

  @Override
  List<Need> needs() {
    return isList ? List.of(new Need.OfCluster(Verb.ADMIN)) : List.of();
  }

  @Override
  void read() {
    Policy policy = parts().policy();
    if (isList) {
      StateView view = parts().state().get().view();
      parts()
          .ports()
          .reader()
          .run(connection(), view, new ListRead(policy, parts().state().get().holdings()));
    } else if (!hasRoom(true)) {
      end(WireErrors.answersWait());
    } else if (claim()) {
      acknowledge(Result.newBuilder().setWho(WireAccess.who(policy, policy.callerOf(proof()))));
    }
  }

  /** Lists the roles and principals as of the moment when the read became ready. */
  private final class ListRead implements RangeReader.LongRead {
    private final Policy policy;
    private final List<Holding> holdings;

    ListRead(Policy policy, List<Holding> holdings) {
      this.holdings = holdings;
      this.policy = policy;
    }

    @Override
    public void run(StateView view, Runnable pause) {
      if (!hasRoom(false)) {
        end(WireErrors.answersWait());
      } else if (claim()) {
        acknowledge(Result.newBuilder().setListAccess(WireAccess.list(policy, holdings)));
      }
      parts().ports().turns().run();
    }

    @Override
    public void failed(String why) {
      end(WireErrors.overloaded(why));
      parts().ports().turns().run();
    }
  }
}
