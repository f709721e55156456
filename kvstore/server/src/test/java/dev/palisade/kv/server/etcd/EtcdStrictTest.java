package dev.palisade.kv.server.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.palisade.kv.etcd.EtcdRequests;
import dev.palisade.proto.etcd.AlarmAction;
import dev.palisade.proto.etcd.AlarmRequest;
import dev.palisade.proto.etcd.AuthGrpc;
import dev.palisade.proto.etcd.AuthRoleAddRequest;
import dev.palisade.proto.etcd.AuthRoleDeleteRequest;
import dev.palisade.proto.etcd.AuthRoleListRequest;
import dev.palisade.proto.etcd.CompactionRequest;
import dev.palisade.proto.etcd.DefragmentRequest;
import dev.palisade.proto.etcd.KVGrpc;
import dev.palisade.proto.etcd.MaintenanceGrpc;
import dev.palisade.proto.etcd.PutRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real node with the setting {@code etcd-strict}. */
class EtcdStrictTest {
  private final EtcdCluster cluster;

  EtcdStrictTest(@TempDir Path directory) throws IOException {
    cluster =
        new EtcdCluster(
            directory,
            1,
            Map.of("etcd-strict", "true", "etcd-quota", "true", "max-state-bytes", "53248"));
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void theRoleRootCanBeAddedOnceUntilItIsDeleted() {
    var auth = AuthGrpc.newBlockingStub(cluster.channel());
    AuthRoleAddRequest root = AuthRoleAddRequest.newBuilder().setName("root").build();
    auth.roleAdd(root);

    assertThatThrownBy(() -> auth.roleAdd(root)).hasMessageEndingWith("role name already exists");
    assertThat(auth.roleList(AuthRoleListRequest.getDefaultInstance()).getRolesList())
        .containsExactly("root");

    auth.roleDelete(AuthRoleDeleteRequest.newBuilder().setRole("root").build());
    assertThat(auth.roleAdd(root).hasHeader()).isTrue();
  }

  @Test
  void versionsThatWouldCompressFillTheQuotaAndTheAlarmAwaitsItsOperator() {
    var kv = KVGrpc.newBlockingStub(cluster.channel());
    var maintenance = MaintenanceGrpc.newBlockingStub(cluster.channel());
    PutRequest put = EtcdRequests.put("k", "b".repeat(4_096)).build();
    AlarmRequest list = AlarmRequest.getDefaultInstance();
    assertThatThrownBy(
            () -> {
              for (int i = 0; i < 40; i++) {
                kv.put(put);
              }
            })
        .hasMessageEndingWith("database space exceeded");

    long revision = kv.range(EtcdRequests.get("k").build()).getHeader().getRevision();
    kv.compact(CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build());
    maintenance.defragment(DefragmentRequest.getDefaultInstance());
    kv.put(put);

    assertThat(maintenance.alarm(list).getAlarmsCount()).isOne();
    assertThat(
            maintenance
                .alarm(list.toBuilder().setAction(AlarmAction.DEACTIVATE).build())
                .getAlarmsCount())
        .isOne();
    assertThat(maintenance.alarm(list).getAlarmsCount()).isZero();
  }
}
