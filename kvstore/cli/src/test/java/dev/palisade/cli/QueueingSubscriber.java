package dev.palisade.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** A subscriber that asks for an item only when a test wants one. */
public final class QueueingSubscriber<T> implements Flow.Subscriber<T> {
  public final CompletableFuture<Flow.Subscription> subscription = new CompletableFuture<>();
  public final CompletableFuture<Throwable> failure = new CompletableFuture<>();
  public final BlockingQueue<T> items = new LinkedBlockingQueue<>();

  public static <T> QueueingSubscriber<T> of(Flow.Publisher<T> publisher) {
    QueueingSubscriber<T> subscriber = new QueueingSubscriber<>();
    publisher.subscribe(subscriber);
    return subscriber;
  }

  public T next() throws InterruptedException {
    subscription.join().request(1);
    T item = items.poll(30, TimeUnit.SECONDS);
    assertThat(item).as("the next item; the end is %s", failure).isNotNull();
    return item;
  }

  @Override
  public void onSubscribe(Flow.Subscription to) {
    subscription.complete(to);
  }

  @Override
  public void onNext(T item) {
    items.add(item);
  }

  @Override
  public void onError(Throwable why) {
    failure.complete(why);
  }

  @Override
  public void onComplete() {}
}
