package dev.palisade.sim.life;

import dev.palisade.proto.kv.KeepAliveRequest;
import dev.palisade.proto.kv.Operation;

/** When a client tells the cluster that it has its answers. */
enum Acknowledging {
  /** As today's client does. */
  PROMPTLY,
  /** Only with its next mutation, as a simple client does; so never while it idles. */
  WITH_MUTATIONS,
  /** A faulty client. */
  NEVER;

  /** What such a client sends in place of this operation of today's client. */
  Operation rewrite(Operation today) {
    if (this == PROMPTLY) {
      return today;
    }
    Operation.Builder sent = today.toBuilder();
    if (today.hasKeepAlive()) {
      long session = today.getKeepAlive().getSession();
      sent.clearOnce().setKeepAlive(KeepAliveRequest.newBuilder().setSession(session));
    } else if (this == NEVER && today.hasOnce()) {
      sent.getOnceBuilder().setAcknowledgedBelow(1);
    }
    return sent.build();
  }
}
