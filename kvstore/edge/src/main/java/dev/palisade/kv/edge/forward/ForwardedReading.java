package dev.palisade.kv.edge.forward;

import dev.palisade.kv.edge.admission.AnswerMemory;
import dev.palisade.kv.edge.call.Arrival;
import dev.palisade.kv.edge.call.Calls;
import dev.palisade.kv.edge.wire.WireErrors;
import dev.palisade.proto.forward.ForwardedCall;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.Result;

/**
 * A forwarded renewal, keep-alive or read of leases. It is safe to repeat, so it goes to the next
 * leader at once.
 */
final class ForwardedReading extends ForwardedOperation {
  ForwardedReading(Operation operation, Arrival arrival, Calls calls, Forwarder forwarder) {
    super(operation, operation.getSerializedSize(), arrival, calls, forwarder);
  }

  @Override
  protected void departs(Attempt attempt, ForwardedCall.Builder call) {}

  @Override
  protected void leaderLost(Attempt attempt) {
    attempt.notRun();
  }

  @Override
  protected void answered(Result result) {
    if (!hasRoom(AnswerMemory.isSmall(result))) {
      end(WireErrors.answersWait());
    } else if (claim()) {
      answer(result.toBuilder());
    }
  }

  @Override
  protected Error withoutQuorum(Error refusal) {
    return refusal;
  }
}
