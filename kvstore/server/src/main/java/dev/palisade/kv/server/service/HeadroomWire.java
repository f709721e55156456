package dev.palisade.kv.server.service;

import dev.palisade.proto.kv.Headroom;
import dev.palisade.proto.kv.LimitUse;
import dev.palisade.proto.kv.Saturation;

/** Shows clients how much of what a node needs is used. */
final class HeadroomWire {
  private HeadroomWire() {}

  static Headroom of(dev.palisade.kv.admin.Headroom headroom) {
    Headroom.Builder wire = Headroom.newBuilder().setServing(headroom.serving());
    headroom
        .saturations()
        .forEach(
            each ->
                wire.addSaturations(
                    Saturation.newBuilder()
                        .setResource(each.resource())
                        .setUsed(each.used())
                        .setFullInSeconds(each.fullInSeconds())));
    for (var each : headroom.limits()) {
      wire.addLimits(
          LimitUse.newBuilder()
              .setName(each.name())
              .setUsed(each.used())
              .setLimit(each.limit())
              .setAdvice(each.advice()));
    }
    return wire.build();
  }
}
