package dev.palisade.sim.etcd;

import dev.palisade.proto.etcd.ElectionGrpc;
import dev.palisade.proto.etcd.LeaderRequest;
import dev.palisade.proto.etcd.LeaderResponse;
import dev.palisade.sim.oracle.KeyState;
import dev.palisade.sim.oracle.Oracle;
import dev.palisade.sim.oracle.Violation;

/** Observes an election, and checks each leader against the history. Not thread-safe. */
final class ElectionObserver {
  private static final String QUEUE = Workload.QUEUES.getFirst();

  private final EtcdClient client;
  private final Workload workload;
  private long toldRevision;

  ElectionObserver(EtcdClient client) {
    this.client = client;
    workload = client.workload();
  }

  void begin() {
    toldRevision = 0;
    Rpc<LeaderRequest, LeaderResponse> call =
        client.stream(
            ElectionGrpc.getObserveMethod(),
            this::told,
            () -> workload.sometime(200 * Workload.MILLI, this::begin));
    call.send(LeaderRequest.newBuilder().setName(Messages.bytes(QUEUE)).build());
    call.halfClose();
  }

  private void told(LeaderResponse answer) {
    long revision = answer.getHeader().getRevision();
    KeyState.Pair told = Messages.pairOf(answer.getKv());
    KeyState.Pair leader = workload.history().at(revision).firstOf(QUEUE);
    if (revision <= toldRevision || !told.equals(leader)) {
      throw new Violation(
          Oracle.OBSERVERS,
          "after revision %d, an observer sees %s at revision %d, where %s leads"
              .formatted(toldRevision, told, revision, leader));
    }
    toldRevision = revision;
  }
}
