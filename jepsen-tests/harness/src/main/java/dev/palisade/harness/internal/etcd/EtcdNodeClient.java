package dev.palisade.harness.internal.etcd;

import dev.palisade.harness.client.NodeClient;
import dev.palisade.harness.cluster.ClientTls;
import dev.palisade.harness.internal.etcd.EtcdGateway.EtcdException;
import dev.palisade.harness.net.Address;
import java.util.Map;

/** Calls one node through etcd's API. A token is the revision of its fence's key. */
final class EtcdNodeClient implements NodeClient {
  private final EtcdGateway etcd;

  EtcdNodeClient(Address node, ClientTls tls) {
    etcd = new EtcdGateway(() -> node, tls, EtcdClients.TIMEOUT);
  }

  @Override
  public void put(String key) throws EtcdException, InterruptedException {
    etcd.call("kv/put", putOf(key));
  }

  @Override
  public boolean exists(String key) throws EtcdException, InterruptedException {
    return etcd.call("kv/range", Map.of("key", EtcdGateway.base64(key))).containsKey("kvs");
  }

  @Override
  public long grant(String fence) throws EtcdException, InterruptedException {
    return EtcdGateway.revision(etcd.call("kv/put", putOf(EtcdFencedRegister.FENCES + fence)));
  }

  @Override
  public boolean putFenced(String key, String fence, long token)
      throws EtcdException, InterruptedException {
    return EtcdFencedRegister.putIfLive(etcd, putOf(key), EtcdFencedRegister.FENCES + fence, token);
  }

  private static Map<String, ?> putOf(String key) {
    return Map.of("key", EtcdGateway.base64(key), "value", EtcdGateway.base64("nemesis"));
  }

  @Override
  public void close() {
    etcd.close();
  }
}
