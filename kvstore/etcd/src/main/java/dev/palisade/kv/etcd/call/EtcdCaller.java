package dev.palisade.kv.etcd.call;

import dev.palisade.kv.access.Proof;
import dev.palisade.kv.edge.admission.Connection;
import io.grpc.Context;

/**
 * Who makes a call. The port puts it into the context of each call.
 *
 * @param needsLeader the client wants an error, and no wait, while the node knows no leader
 */
public record EtcdCaller(Connection connection, Proof proof, boolean needsLeader) {
  public static final Context.Key<EtcdCaller> KEY = Context.key("etcd-caller");

  /** The caller of the current call. */
  public static EtcdCaller current() {
    EtcdCaller caller = KEY.get();
    if (caller == null) {
      throw new IllegalStateException("the port has not identified the caller");
    }
    return caller;
  }
}
