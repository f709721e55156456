package dev.palisade.sim.lasting;

import com.google.protobuf.ByteString;
import dev.palisade.proto.etcd.KVGrpc;
import dev.palisade.proto.etcd.PutRequest;
import dev.palisade.proto.etcd.RangeRequest;
import dev.palisade.sim.etcd.Messages;
import dev.palisade.sim.oracle.Oracle;
import dev.palisade.sim.oracle.Violation;
import java.util.List;

/** A client that puts a key and reads it, again and again. Not thread-safe. */
final class SmallCalls {
  static final String PREFIX = "/small/";
  private static final ByteString KEY = Messages.bytes(PREFIX + "key");

  private final Clients clients;
  private final long pauseNanos;

  SmallCalls(Clients clients) {
    this.clients = clients;
    pauseNanos = clients.rng().pick(List.of(100, 300, 2_000, 30_000)) * Conditions.MILLI;
  }

  void begin() {
    clients.call(
        KVGrpc.getPutMethod(),
        PutRequest.newBuilder().setKey(KEY).build(),
        put -> read(put.getHeader().getRevision()));
  }

  private void read(long written) {
    clients.call(
        KVGrpc.getRangeMethod(),
        RangeRequest.newBuilder().setKey(KEY).build(),
        found -> {
          if (found.getKvsCount() == 0 || found.getKvs(0).getModRevision() < written) {
            throw new Violation(
                Oracle.LINEARIZABILITY, "a read misses the put of revision " + written);
          }
          clients.after(clients.rng().around(pauseNanos), this::begin);
        });
  }
}
