package dev.palisade.internal.tls;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.AttributeKey;
import io.netty.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Closes a connection whose client takes too long to show who it is. Only the client's time counts:
 * a second does not if the node has work to do for it, and a turn of the thread counts as one
 * second at most. Only for the thread of the connection.
 */
public final class Probation {
  /**
   * Passwords are checked slowly on purpose, and one at a time. A crowd often comes from one
   * process, which needs time for each of its handshakes.
   */
  private static final long LONGER_SECONDS = 120;

  private static final AttributeKey<Probation> KEY = AttributeKey.valueOf("palisade.probation");

  final Channel channel;
  private long mostSeconds = Handshakes.TIMEOUT_SECONDS;
  private long seconds;
  private int tasks;
  private long answeredNanos;
  private @Nullable Future<?> timer;

  Probation(Channel channel, long nowNanos) {
    this.channel = channel;
    answeredNanos = nowNanos;
  }

  /** That of this connection, also after its end; null without TLS. */
  public static @Nullable Probation of(Channel channel) {
    return channel.attr(KEY).get();
  }

  /** The time runs once the connection has a thread. */
  void begin(BooleanSupplier isInCrowd) {
    channel.attr(KEY).set(this);
    channel
        .pipeline()
        .addFirst(
            new ChannelInboundHandlerAdapter() {
              @Override
              public void handlerAdded(ChannelHandlerContext context) {
                timer =
                    context
                        .executor()
                        .scheduleWithFixedDelay(
                            () -> countSecond(isInCrowd.getAsBoolean()), 1, 1, TimeUnit.SECONDS);
                context.pipeline().remove(this);
              }
            });
  }

  private void countSecond(boolean isInCrowd) {
    if (isInCrowd) {
      allowLonger();
    }
    if (!waitsForNode() && ++seconds >= mostSeconds) {
      end();
      AcceptedConnections.abortNow(channel);
    }
  }

  /** Adds or subtracts a step of the handshake that the node has yet to compute. */
  public void addTasks(int change, long nowNanos) {
    tasks += change;
    answeredNanos = nowNanos;
  }

  public boolean waitsForNode() {
    return tasks > 0;
  }

  /** For how long it has been the client's turn. */
  public long idleNanos(long nowNanos) {
    return waitsForNode() ? 0 : nowNanos - answeredNanos;
  }

  /** Gives the client two minutes. Its connection still makes room like that of any stranger. */
  public void allowLonger() {
    mostSeconds = LONGER_SECONDS;
  }

  void end() {
    if (timer != null) {
      timer.cancel(false);
      timer = null;
    }
  }
}
