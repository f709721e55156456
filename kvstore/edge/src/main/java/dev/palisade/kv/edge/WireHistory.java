package dev.palisade.kv.edge;

import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.FenceHistory.Refusal;
import dev.palisade.kv.state.command.FenceHistory.Tenure;
import dev.palisade.kv.state.command.Query.Answer.FenceRemembered;
import dev.palisade.proto.kv.FenceHistoryResponse;
import dev.palisade.proto.kv.Guard;
import dev.palisade.proto.kv.PastRefusal;
import dev.palisade.proto.kv.PastToken;

/** Converts the past of a fence to the wire format. */
final class WireHistory {
  private WireHistory() {}

  static FenceHistoryResponse.Builder of(FenceRemembered remembered) {
    FenceHistoryResponse.Builder response =
        FenceHistoryResponse.newBuilder().setRevision(remembered.revision());
    if (remembered.state() != null) {
      response.setState(WireOutcomes.fence(remembered.state()));
    }
    for (Tenure each : remembered.history().tokens()) {
      PastToken.Builder token =
          PastToken.newBuilder()
              .setToken(each.token())
              .setHolder(each.holder())
              .setSinceHlc(each.sinceHlc())
              .setUntilHlc(each.untilHlc())
              .setLive(remembered.live().contains(each.token()));
      if (each.parent() != null) {
        token.setParent(guard(each.parent()));
      }
      response.addTokens(token);
    }
    remembered.history().refusals().forEach(each -> response.addRefusals(of(each)));
    return response;
  }

  private static PastRefusal.Builder of(Refusal refusal) {
    return PastRefusal.newBuilder()
        .setToken(refusal.token())
        .setReason(WireErrors.reason(refusal.reason()))
        .setHolder(refusal.holder())
        .setCurrentToken(refusal.currentToken())
        .setCurrentHolder(refusal.currentHolder())
        .setFirstHlc(refusal.firstHlc())
        .setLastHlc(refusal.lastHlc())
        .setTimes(refusal.times());
  }

  static Guard.Builder guard(Command.Guard token) {
    return Guard.newBuilder().setFence(token.fence()).setToken(token.token());
  }
}
