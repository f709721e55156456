package dev.palisade.kv.server.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** The answers of a call that may wait, for a test that takes them one by one. */
final class EtcdAnswers<Q, A> implements ClientResponseObserver<Q, A>, AutoCloseable {
  private static final long PATIENCE_SECONDS = 60;

  private final BlockingQueue<A> answers = new LinkedBlockingQueue<>();
  private final CompletableFuture<Status> end = new CompletableFuture<>();
  private ClientCallStreamObserver<Q> call;

  /** Reads from the server only when {@link #next} is called. */
  @Override
  public void beforeStart(ClientCallStreamObserver<Q> started) {
    call = started;
    call.disableAutoRequestWithInitial(0);
  }

  void send(Q request) {
    call.onNext(request);
  }

  void sendNoMore() {
    call.onCompleted();
  }

  A next() throws InterruptedException {
    call.request(1);
    A answer = answers.poll(PATIENCE_SECONDS, TimeUnit.SECONDS);
    assertThat(answer).as("an answer; the end of the call: %s", end.getNow(null)).isNotNull();
    return answer;
  }

  /** How the call ended; no answer may come before. */
  Status end() throws Exception {
    call.request(1);
    Status status = end.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
    assertThat(answers).isEmpty();
    return status;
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
