package dev.palisade.kv.etcd.auth;

import dev.palisade.kv.access.Proof;
import dev.palisade.kv.edge.ClientCall;
import dev.palisade.kv.edge.admission.Connection;
import dev.palisade.kv.etcd.call.EtcdErrors;
import dev.palisade.kv.etcd.call.EtcdNode;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.Result;
import dev.palisade.proto.kv.WhoRequest;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Waits until this node has applied every change of roles that was complete when the wait began.
 * The clients of etcd take a refusal as final, so a node must not refuse from roles that lag.
 *
 * <p>All waiters share one linearizable read at a time, so strangers cannot cause more. Only for
 * the thread that serves clients.
 */
public final class CurrentRoles {
  /** It may wait for several slow syncs. A node without a quorum ends it long before that time. */
  private static final Operation READ =
      Operation.newBuilder()
          .setWho(WhoRequest.getDefaultInstance())
          .setTimeoutMillis(30_000)
          .build();

  private final EtcdNode node;
  private final Connection within =
      new Connection(System.nanoTime()) {
        @Override
        public void close(String why) {}
      };

  /** Those that came after the running read began. */
  private Set<Consumer<Boolean>> waiting = new LinkedHashSet<>();

  private Set<Consumer<Boolean>> served = new LinkedHashSet<>();
  private @Nullable ClientCall running;

  public CurrentRoles(EtcdNode node) {
    this.node = node;
  }

  /**
   * Calls {@code then} later: with true if the roles are current, with false if no majority has
   * confirmed that in time.
   *
   * @return withdraws the waiter
   */
  public Runnable await(Consumer<Boolean> then) {
    waiting.add(then);
    if (running == null) {
      read();
    }
    return () -> {
      waiting.remove(then);
      served.remove(then);
    };
  }

  /**
   * The error for a call whose wait has failed. Go's client logs in before it continues its
   * watches, and gives them up after any of etcd's own texts. So only a caller that asks for it
   * hears "no leader".
   */
  public StatusRuntimeException unconfirmed(boolean needsLeader) {
    return needsLeader && node.lacksQuorum()
        ? EtcdErrors.noLeader()
        : EtcdErrors.own(
            Status.UNAVAILABLE,
            "cannot check the login: this node is stopping or has no leader; try again");
  }

  private void read() {
    served = waiting;
    waiting = new LinkedHashSet<>();
    running = node.edge().call(within, Proof.WITHIN, this::ended);
    running.runUncounted(READ);
  }

  private void ended(Result result) {
    if (running != null) {
      running.over();
      running = null;
    }
    boolean isCurrent = !result.hasError();
    // A task for each, so that the failure of one call leaves the others alone.
    served.forEach(each -> node.clients().execute(() -> each.accept(isCurrent)));
    served.clear();
    if (!waiting.isEmpty()) {
      read();
    }
  }
}
