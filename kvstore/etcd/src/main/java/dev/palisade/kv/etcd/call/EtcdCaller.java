package dev.palisade.kv.etcd.call;

import dev.palisade.kv.access.Proof;
import dev.palisade.kv.edge.admission.Connection;
import io.grpc.Context;
import io.grpc.Deadline;
import java.util.List;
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

  /** A caller that carries no token in a header, and has no deadline. */
  public EtcdCaller(Connection connection, Proof proof, boolean needsLeader) {
    this(connection, proof, needsLeader, List.of(), null);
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
