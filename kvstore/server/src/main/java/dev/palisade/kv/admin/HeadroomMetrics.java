package dev.palisade.kv.admin;

import dev.palisade.kv.admin.Headroom.Saturation;

/** The metrics of how much of what a node needs is used. */
final class HeadroomMetrics {
  private HeadroomMetrics() {}

  static void add(Headroom headroom, Exposition into) {
    for (LimitUse each : headroom.limits()) {
      into.gauge(
          "palisade_limit_used",
          "How much of a limit is used, as a count or in bytes.",
          each.used(),
          "limit",
          each.name());
      into.gauge(
          "palisade_limit_allowed", "How much a limit allows.", each.limit(), "limit", each.name());
    }
    for (Saturation each : headroom.saturations()) {
      into.gauge(
          "palisade_saturation_ratio",
          "How much of a resource is used, from 0 to 1. cpu: of the machine. disk: the fuller one"
              + " of the disk and max-state-bytes. log, apply: how busy these threads are. memory:"
              + " the fuller one of the limits for operations in flight and for unread answers."
              + " quota: the fullest quota.",
          each.used(),
          "resource",
          each.resource());
      if (each.fullInSeconds() >= 0) {
        into.gauge(
            "palisade_full_in_seconds",
            "When a resource is full if it continues to grow as in the last half hour. Absent while"
                + " it does not grow.",
            each.fullInSeconds(),
            "resource",
            each.resource());
      }
    }
  }
}
