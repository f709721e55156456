package dev.palisade.kv.admin;

import dev.palisade.kv.http.Page;
import dev.palisade.kv.http.Reply;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.Callable;
import java.util.concurrent.RejectedExecutionException;

/**
 * Sends one page of an {@link HttpListener} from the thread that made it. That thread waits until
 * the client has taken each part, so a client that reads nothing costs one buffer until its time is
 * over.
 */
final class PageWriter extends OutputStream {
  private static final int BUFFER_BYTES = 8 << 10;

  private final Reply reply;
  private final EventLoop loop;

  PageWriter(Reply reply, EventLoop loop) {
    this.reply = reply;
    this.loop = loop;
  }

  void send(Page page) throws IOException, InterruptedException {
    await(
        () -> {
          reply.begin(HttpResponseStatus.valueOf(page.status()), headersOf(page));
          return reply.send(Unpooled.wrappedBuffer(page.body()));
        });
    Page.Events events = page.events();
    if (events != null) {
      OutputStream chunks = new BufferedOutputStream(this, BUFFER_BYTES);
      events.writeTo(chunks);
      chunks.flush();
    }
    await(() -> reply.end(Unpooled.EMPTY_BUFFER));
  }

  private static HttpHeaders headersOf(Page page) {
    HttpHeaders headers = new DefaultHttpHeaders();
    page.headers().forEach(headers::set);
    headers.set("Content-Type", page.type());
    if (page.events() == null) {
      headers.setInt("Content-Length", page.body().length);
    } else {
      headers.set("Transfer-Encoding", "chunked");
    }
    return headers.set("Cache-Control", "no-store").set("Connection", "close");
  }

  @Override
  public void write(int single) throws IOException {
    write(new byte[] {(byte) single}, 0, 1);
  }

  @Override
  public void write(byte[] from, int offset, int length) throws IOException {
    await(() -> reply.send(Unpooled.wrappedBuffer(from, offset, length)));
  }

  /** Writes on the thread of the connection, and waits until that is done or has failed. */
  private void await(Callable<ChannelFuture> write) throws IOException {
    try {
      ChannelFuture written = loop.submit(write).syncUninterruptibly().getNow();
      if (!written.awaitUninterruptibly().isSuccess()) {
        throw new IOException("cannot send the answer: " + written.cause(), written.cause());
      }
    } catch (RejectedExecutionException e) {
      throw new IOException("cannot send the answer: the port is closed", e);
    }
  }
}
