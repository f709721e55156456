package dev.palisade.kv.etcd.gateway;

import io.netty.channel.ChannelFuture;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** A request for a long page that another thread makes. Only for the thread of its connection. */
final class LatePage implements Exchange {
  private boolean hasClientLeft;

  private LatePage() {}

  /** Sends the page when it is made. */
  static LatePage of(CompletableFuture<Page> made, Reply reply, Visitor visitor, Executor thread) {
    LatePage exchange = new LatePage();
    var unused = made.thenAcceptAsync(page -> exchange.send(page, reply, visitor), thread);
    return exchange;
  }

  @Override
  public void clientLeft() {
    hasClientLeft = true;
  }

  /**
   * No budget of the edge counts the page, so it takes from that of requests until it is written.
   */
  private void send(Page page, Reply reply, Visitor visitor) {
    if (!hasClientLeft) {
      int bytes = page.body().length;
      ChannelFuture written = page.sendTo(reply);
      visitor.arriving().accept(bytes);
      written.addListener(_ -> visitor.arriving().accept(-bytes));
    }
  }
}
