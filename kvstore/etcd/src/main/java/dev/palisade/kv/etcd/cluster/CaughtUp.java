package dev.palisade.kv.etcd.cluster;

import dev.palisade.kv.etcd.call.EtcdCall;
import dev.palisade.kv.etcd.call.EtcdErrors;
import dev.palisade.kv.etcd.call.EtcdNode;
import dev.palisade.raft.core.Effect.Refusal;
import dev.palisade.raft.replica.PendingRead;
import io.grpc.Status;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/** Continues a call once this node has applied all that was committed when the call began. */
final class CaughtUp implements PendingRead {
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final EtcdNode node;
  private final EtcdCall<?> call;
  private final Runnable then;
  private final long deadlineNanos = System.nanoTime() + PATIENCE_NANOS;

  CaughtUp(EtcdNode node, EtcdCall<?> call, Runnable then) {
    this.node = node;
    this.call = call;
    this.then = then;
  }

  @Override
  public long deadlineNanos() {
    return deadlineNanos;
  }

  @Override
  public boolean acceptsFollower() {
    return true;
  }

  @Override
  public void ready() {
    onClientsThread(then);
  }

  @Override
  public void refused(Refusal reason) {
    fail(node.leadership().isKnown() ? "leader changed" : "no leader");
  }

  @Override
  public void expired() {
    fail("request timed out");
  }

  private void fail(String text) {
    onClientsThread(() -> call.fail(EtcdErrors.known(Status.UNAVAILABLE, text)));
  }

  private void onClientsThread(Runnable work) {
    try {
      node.clients().execute(work);
    } catch (RejectedExecutionException stopped) {
      // All connections are closed, so nobody waits for the answer.
    }
  }
}
