package dev.palisade.kv.etcd.auth;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.palisade.kv.etcd.OneEtcdNode;
import dev.palisade.proto.etcd.AuthGrpc;
import dev.palisade.proto.etcd.AuthenticateRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;

class CurrentRolesTest {
  @Test
  void aLoginIsJudgedAlsoIfTheRolesTakeSeveralSlowSyncs() {
    OneEtcdNode node = new OneEtcdNode();
    var auth = AuthGrpc.newFutureStub(node.channel());
    List<Future<?>> logins = new ArrayList<>();

    node.withStalledApplier(
        12_000, () -> logins.add(auth.authenticate(AuthenticateRequest.getDefaultInstance())));

    assertThatThrownBy(() -> node.resultOf(logins.getFirst()))
        .hasMessageContaining("authentication is not enabled");
  }
}
