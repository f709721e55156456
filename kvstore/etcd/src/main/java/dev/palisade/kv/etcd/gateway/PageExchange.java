package dev.palisade.kv.etcd.gateway;

import dev.palisade.kv.http.Exchange;
import dev.palisade.kv.http.Page;
import dev.palisade.kv.http.Reply;
import dev.palisade.kv.http.Request;
import io.netty.channel.ChannelFuture;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** A request for a page, which another thread may make. Only for the thread of its connection. */
final class PageExchange implements Exchange {
  private boolean hasClientLeft;

  private PageExchange() {}

  /** Sends the page when it is made. */
  static Exchange of(CompletableFuture<Page> made, Request request, Reply reply, Visitor visitor) {
    PageExchange exchange = new PageExchange();
    Consumer<Page> send =
        page -> exchange.send(page, !request.method().equals("HEAD"), reply, visitor);
    if (made.isDone()) {
      send.accept(made.join());
    } else {
      var unused = made.thenAcceptAsync(send, request.connection().eventLoop());
    }
    return exchange;
  }

  @Override
  public void clientLeft() {
    hasClientLeft = true;
  }

  /**
   * No budget of the edge counts the page, so it takes from that of requests until it is written.
   */
  private void send(Page page, boolean hasBody, Reply reply, Visitor visitor) {
    if (hasClientLeft) {
      return;
    }
    ChannelFuture written = JsonAnswers.send(page, hasBody, reply);
    if (hasBody && !written.isDone()) {
      int bytes = page.body().length;
      visitor.arriving().accept(bytes);
      written.addListener(_ -> visitor.arriving().accept(-bytes));
    }
  }
}
