package dev.palisade.kv.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** The answers of a call that may wait, for a test that takes them one by one. */
public final class EtcdAnswers<Q, A> implements ClientResponseObserver<Q, A>, AutoCloseable {

  private final Consumer<BooleanSupplier> await;
  private final Queue<A> answers = new ConcurrentLinkedQueue<>();
  private final CompletableFuture<Status> end = new CompletableFuture<>();
  private ClientCallStreamObserver<Q> call;

  /**
   * @param await returns once its condition holds, or fails
   */
  public EtcdAnswers(Consumer<BooleanSupplier> await) {
    this.await = await;
  }

  /** Reads from the server only when {@link #next} is called. */
  @Override
  public void beforeStart(ClientCallStreamObserver<Q> started) {
    call = started;
    call.disableAutoRequestWithInitial(0);
  }

  public void send(Q request) {
    call.onNext(request);
  }

  public void sendNoMore() {
    call.onCompleted();
  }

  public A next() {
    call.request(1);
    await.accept(() -> !answers.isEmpty() || end.isDone());
    A answer = answers.poll();
    assertThat(answer).as("an answer; the end of the call: %s", end.getNow(null)).isNotNull();
    return answer;
  }

  /** How the call ended; no answer may come before. */
  public Status end() {
    call.request(1);
    await.accept(() -> !answers.isEmpty() || end.isDone());
    assertThat(answers).isEmpty();
    return end.join();
  }

  @Override
  public void onNext(A answer) {
    answers.add(answer);
  }

  @Override
  public void onError(Throwable error) {
    end.complete(Status.fromThrowable(error));
  }

  @Override
  public void onCompleted() {
    end.complete(Status.OK);
  }

  /** The client goes. */
  @Override
  public void close() {
    call.cancel("the test leaves", null);
  }
}
