package dev.palisade.kv.etcd.lock;

import dev.palisade.kv.etcd.call.EtcdNode;
import dev.palisade.kv.etcd.kv.EtcdPairs;
import dev.palisade.proto.etcd.LeaderResponse;
import dev.palisade.proto.kv.KeyValue;
import dev.palisade.proto.kv.RangeResponse;
import dev.palisade.proto.kv.TxnResponse;
import dev.palisade.proto.kv.WatchEvent;
import dev.palisade.proto.kv.WatchStart;
import java.util.List;

/**
 * A call of Observe. It tells each value of the leader in order, and after the leader has gone, the
 * one that leads by then.
 */
final class Observation {
  private final EtcdNode node;
  private final WaitingCall<LeaderResponse> call;
  private final KeyQueue queue;

  /** What was told last, without its value. */
  private KeyValue told = KeyValue.getDefaultInstance();

  Observation(EtcdNode node, WaitingCall<LeaderResponse> call, KeyQueue queue) {
    this.node = node;
    this.call = call;
    this.queue = queue;
  }

  /** Reads who leads, and follows the changes from then on. */
  void look() {
    call.run(queue.first(), result -> looked(result.getTxn()));
  }

  private void looked(TxnResponse txn) {
    RangeResponse first = txn.getResults(0).getRange();
    if (first.getKvsCount() > 0) {
      follow(first.getKvs(0), txn.getRevision());
    } else {
      call.watch(
          List.of(queue.puts()),
          txn.getRevision(),
          put -> follow(put.getKv(), put.getKv().getModRevision()),
          this::look);
    }
  }

  private void follow(KeyValue leader, long revision) {
    tell(leader, revision);
    call.watch(
        List.of(WatchStart.newBuilder().setKey(leader.getKey())),
        revision,
        this::changed,
        this::look);
  }

  private void changed(WatchEvent event) {
    if (event.getDeleted()) {
      look();
    } else {
      tell(event.getKv(), event.getKv().getModRevision());
    }
  }

  private void tell(KeyValue leader, long revision) {
    KeyValue version = leader.toBuilder().clearValue().build();
    if (!version.equals(told)) {
      told = version;
      call.send(
          LeaderResponse.newBuilder()
              .setHeader(node.header(revision))
              .setKv(EtcdPairs.of(leader))
              .build());
    }
  }
}
