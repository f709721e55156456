package dev.palisade.sim.lasting;

import dev.palisade.proto.etcd.CompactionRequest;
import dev.palisade.proto.etcd.Compare;
import dev.palisade.proto.etcd.DeleteRangeRequest;
import dev.palisade.proto.etcd.KVGrpc;
import dev.palisade.proto.etcd.PutRequest;
import dev.palisade.proto.etcd.RangeRequest;
import dev.palisade.proto.etcd.TxnRequest;
import dev.palisade.sim.etcd.Messages;
import dev.palisade.sim.oracle.Oracle;
import dev.palisade.sim.world.SimNode;
import io.grpc.Status;
import java.util.Collections;

/** The clients of a {@link HeavyLoad}. Each has one call in flight. Not thread-safe. */
final class HeavyCalls {
  static final String FILES = "/files/";
  private static final String CATALOG = "/catalog/";

  private final Clients clients;
  private final HeavyLoad load;
  private boolean hasCleanedUp;

  HeavyCalls(Clients clients) {
    this.clients = clients;
    load = clients.bounds().load();
  }

  void begin() {
    if (load.comparers() > 0) {
      fill(
          CATALOG,
          HeavyLoad.CATALOG_FOLDERS,
          HeavyLoad.SHORT_KEY_BYTES,
          () -> {
            for (int i = 0; i < load.comparers(); i++) {
              compare();
            }
          });
    }
    if (load.folders() > 0) {
      fill(FILES, load.folders(), load.keyBytes(), this::list);
    }
  }

  boolean hasCleanedUp() {
    return hasCleanedUp || load.folders() == 0;
  }

  private void fill(String prefix, int folders, int keyBytes, Runnable then) {
    if (folders == 0) {
      then.run();
      return;
    }
    TxnRequest.Builder puts = TxnRequest.newBuilder();
    for (int i = 0; i < HeavyLoad.FOLDER_KEYS; i++) {
      String key = folder(prefix, folders - 1) + i;
      puts.addSuccess(Messages.put(key + ".".repeat(keyBytes - key.length()), "", 0));
    }
    clients.call(
        KVGrpc.getTxnMethod(), puts.build(), _ -> fill(prefix, folders - 1, keyBytes, then));
  }

  private void compare() {
    Compare exists =
        Messages.compare(CATALOG, Compare.CompareTarget.MOD)
            .setRangeEnd(Messages.endOf(CATALOG))
            .setResult(Compare.CompareResult.GREATER)
            .setModRevision(0)
            .build();
    TxnRequest write =
        TxnRequest.newBuilder()
            .addAllCompare(Collections.nCopies(load.compares(), exists))
            .addSuccess(Messages.put("/report", "", 0))
            .build();
    clients.call(KVGrpc.getTxnMethod(), write, _ -> clients.after(0, this::compare));
  }

  private void list() {
    clients
        .calls()
        .within(
            Oracle.CALL_ANSWERED,
            clients.bounds().longWorkNanos(),
            KVGrpc.getRangeMethod(),
            RangeRequest.newBuilder()
                .setKey(Messages.bytes(FILES))
                .setRangeEnd(Messages.endOf(FILES))
                .build(),
            _ -> deleteFrom(0),
            _ -> false);
  }

  private void deleteFrom(int first) {
    if (first >= load.folders()) {
      clients.call(
          KVGrpc.getPutMethod(),
          PutRequest.newBuilder().setKey(Messages.bytes("/done")).build(),
          put -> compact(put.getHeader().getRevision()));
      return;
    }
    int next = first + load.foldersAtOnce();
    clients
        .calls()
        .within(
            Oracle.CALL_ANSWERED,
            clients.bounds().deletionNanos(),
            KVGrpc.getDeleteRangeMethod(),
            DeleteRangeRequest.newBuilder()
                .setKey(Messages.bytes(folder(FILES, first)))
                .setRangeEnd(Messages.bytes(folder(FILES, next)))
                .build(),
            _ -> deleteFrom(next),
            _ -> false);
  }

  /** Only a physical compaction may keep its caller until the versions are gone. */
  private void compact(long revision) {
    boolean isPhysical = clients.rng().chance(0.5);
    ProgressBounds bounds = clients.bounds();
    Deadlines.Due end =
        clients
            .deadlines()
            .expect(Oracle.CALL_ANSWERED, "the end of the compaction", bounds.longWorkNanos());
    clients
        .calls()
        .within(
            Oracle.CALL_ANSWERED,
            isPhysical ? bounds.longWorkNanos() : 2 * bounds.callNanos(),
            KVGrpc.getCompactMethod(),
            CompactionRequest.newBuilder().setRevision(revision).setPhysical(isPhysical).build(),
            _ -> {},
            status ->
                status.getCode() == Status.Code.OUT_OF_RANGE); // An earlier attempt has compacted.
    awaitSweep(revision - 1, end); // A watch of etcd may still begin at that revision.
  }

  private void awaitSweep(long revision, Deadlines.Due end) {
    hasCleanedUp =
        clients.world().nodes().stream()
            .map(SimNode::machine)
            .anyMatch(
                state ->
                    state != null && state.compactedRevision() >= revision && !state.isSweeping());
    if (hasCleanedUp) {
      end.met();
    } else {
      clients.after(EtcdCalls.RETRY_NANOS, () -> awaitSweep(revision, end));
    }
  }

  /** The names sort as the numbers do. */
  private static String folder(String prefix, int number) {
    return prefix + (100 + number) + "/";
  }
}
