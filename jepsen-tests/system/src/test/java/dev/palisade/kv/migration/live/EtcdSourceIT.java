package dev.palisade.kv.migration.live;

import static dev.palisade.system.differential.RealEtcd.etcdctl;
import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.access.Policy;
import dev.palisade.kv.migration.database.EtcdDatabase;
import dev.palisade.kv.state.ForeignState;
import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.keys.Version;
import dev.palisade.kv.state.store.MemoryStore;
import dev.palisade.system.differential.RealEtcd;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What may happen in a real etcd between the calls of a move. */
@Tag("long")
class EtcdSourceIT {
  @TempDir private Path folder = Path.of("");

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theMoveOutlastsItsLogin(boolean isSigned) throws Exception {
    Path secret = Files.writeString(folder.resolve("secret"), "only for this test");
    String tokens = isSigned ? "jwt,sign-method=HS256,priv-key=" + secret : "simple";
    try (RealEtcd etcd = new RealEtcd(folder, "--auth-token=" + tokens, "--bcrypt-cost=4");
        EtcdSource source = sourceOf(etcd)) {
      etcdctl(etcd.address(), "put", "a", "1");
      etcdctl(etcd.address(), "user", "add", "root:word");
      etcdctl(etcd.address(), "auth", "enable");
      source.logIn("root", "word");

      etcdctl(etcd.address(), "--user=root:word", "auth", "disable");
      etcdctl(etcd.address(), "auth", "enable");

      source.save(folder.resolve("db"), _ -> {});
      assertThat(EtcdDatabase.recognizes(folder.resolve("db"))).isTrue();
      assertThat(source.count().getCount()).isOne();
    }
  }

  @Test
  void aLeaseThatEndsMeanwhileKeepsItsFullTime() throws Exception {
    try (RealEtcd etcd = new RealEtcd(folder);
        EtcdSource source = sourceOf(etcd)) {
      String lease = etcdctl(etcd.address(), "lease", "grant", "600").split(" ", -1)[1];
      etcdctl(etcd.address(), "put", "a", "1", "--lease=" + lease);
      EtcdRevision revision = new EtcdRevision(source);
      etcdctl(etcd.address(), "lease", "revoke", lease);

      MemoryStore moved = new MemoryStore();
      revision.read(moved, Policy.OPEN, Assertions::fail);

      MemoryStore expected = new MemoryStore();
      ForeignState whole = new ForeignState(expected, 2, 2);
      long id = Long.parseLong(lease, 16);
      whole.lease(id, 600_000);
      whole.add(
          new Version(
              new byte[] {'a'}, new byte[] {'1'}, 1, 2, 0, 2, 1, 2, id, Version.Digest.NONE));
      whole.finish();
      assertThat(new KvStateMachine(moved).stateHash())
          .isEqualTo(new KvStateMachine(expected).stateHash());
    }
  }

  private static EtcdSource sourceOf(RealEtcd etcd) {
    return new EtcdSource(
        Grpc.newChannelBuilder(etcd.address(), InsecureChannelCredentials.create()));
  }
}
