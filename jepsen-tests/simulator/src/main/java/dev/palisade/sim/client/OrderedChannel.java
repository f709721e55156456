package dev.palisade.sim.client;

import dev.palisade.sim.world.World;

/**
 * One direction of a stream. Messages arrive late but in order; if the stream breaks, those in
 * transit are lost. If retransmissions delay a message for too long, the connection's keep-alive
 * pings fail, and the stream breaks. Not thread-safe.
 */
public final class OrderedChannel {
  /** If more messages than this are in transit, the sender should wait. */
  private static final int WINDOW = 8;

  /** After this time without an answer to a ping, a connection is closed. */
  static final long KEEP_ALIVE_NANOS = 13_000_000_000L;

  private final World world;
  private final Runnable breakStream;
  private long lastArrivalNanos;
  private int underWay;
  private boolean cut;

  public OrderedChannel(World world, Runnable breakStream) {
    this.world = world;
    this.breakStream = breakStream;
  }

  public boolean hasRoom() {
    return underWay < WINDOW;
  }

  public void carry(Runnable arrival) {
    underWay++;
    long now = world.scheduler().nowNanos();
    lastArrivalNanos = Math.max(lastArrivalNanos, now + world.network().streamDelayNanos());
    if (lastArrivalNanos - now > KEEP_ALIVE_NANOS) {
      world.scheduler().at(now + KEEP_ALIVE_NANOS, this::timeOut);
    }
    world
        .scheduler()
        .at(
            lastArrivalNanos,
            () -> {
              underWay--;
              if (!cut) {
                arrival.run();
              }
            });
  }

  private void timeOut() {
    if (!cut) {
      breakStream.run();
    }
  }

  public void cut() {
    cut = true;
  }
}
