package dev.palisade.kv.etcd.call;

import dev.palisade.kv.access.Proof;
import dev.palisade.kv.edge.admission.Connection;
import io.grpc.Context;
import io.grpc.Deadline;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Who makes a call. The port puts it into the context of each call.
 *
 * @param needsLeader the client wants an error, and no wait, while the node knows no leader
 * @param fences the values of the header {@value FenceKeys#HEADER}, as they arrived
 * @param deadline of the call; null if it has none
 */
public record EtcdCaller(
    Connection connection,
    Proof proof,
    boolean needsLeader,
    List<String> fences,
    @Nullable Deadline deadline) {
  public static final Context.Key<EtcdCaller> KEY = Context.key("etcd-caller");

  /** As in etcd. After that, a client that repeats its call may reach a node with a leader. */
  private static final long MOST_NANOS_WITHOUT_LEADER = TimeUnit.SECONDS.toNanos(7);

  /** How long its operations wait at a node that reports no quorum. */
  long quorumNanos() {
    return needsLeader ? 0 : MOST_NANOS_WITHOUT_LEADER;
  }

  /** The time that is left; 0 without a deadline, which means the default. */
  public int timeoutMillis() {
    return deadline == null
        ? 0
        : Math.clamp(deadline.timeRemaining(TimeUnit.MILLISECONDS), 1, Integer.MAX_VALUE);
  }

  /** The caller of the current call. */
  public static EtcdCaller current() {
    EtcdCaller caller = KEY.get();
    if (caller == null) {
      throw new IllegalStateException("the port has not identified the caller");
    }
    return caller;
  }
}
