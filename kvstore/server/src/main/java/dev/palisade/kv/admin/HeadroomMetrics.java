package dev.palisade.kv.admin;

import dev.palisade.proto.kv.Headroom;
import dev.palisade.proto.kv.LimitUse;
import dev.palisade.proto.kv.Saturation;

/** The metrics of how much of what a node needs is used. */
final class HeadroomMetrics {
  private HeadroomMetrics() {}

  static void add(Headroom headroom, Exposition into) {
    for (LimitUse each : headroom.getLimitsList()) {
      into.gauge(
          "palisade_limit_used",
          "How much of a limit is used, as a count or in bytes.",
          each.getUsed(),
          "limit",
          each.getName());
      into.gauge(
          "palisade_limit_allowed",
          "How much a limit allows.",
          each.getLimit(),
          "limit",
          each.getName());
    }
    for (Saturation each : headroom.getSaturationsList()) {
      into.gauge(
          "palisade_saturation_ratio",
          "How much of a resource is used, from 0 to 1. cpu: of the machine. disk: the fuller one"
              + " of the node's room on its disk and max-state-bytes; puts stop near 1."
              + " log, apply: how busy these threads are. memory:"
              + " the fuller one of the limits for operations in flight and for unread answers."
              + " quota: the fullest quota.",
          each.getUsed(),
          "resource",
          each.getResource());
      if (each.getFullInSeconds() >= 0) {
        into.gauge(
            "palisade_full_in_seconds",
            "When a resource is full if it continues to grow as in the last half hour. Absent while"
                + " it does not grow.",
            each.getFullInSeconds(),
            "resource",
            each.getResource());
      }
    }
  }
}
