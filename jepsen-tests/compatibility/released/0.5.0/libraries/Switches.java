import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.palisade.client.AcquireOptions;
import dev.palisade.client.LeaseLostException;
import dev.palisade.client.LockHandle;
import dev.palisade.client.MembershipChange;
import dev.palisade.client.PalisadeClient;
import dev.palisade.compatibility.libraries.Node;
import dev.palisade.compatibility.libraries.ScriptedPartition;
import dev.palisade.guards.kafka.FencedPartitions;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Sets the system properties that the page on upgrades shows. */
public class Switches {
  public static void aLostPlaceEndsAWait(Node node) throws Exception {
    AcquireOptions options = AcquireOptions.ttl(Node.PATIENCE);
    String lock = node.folder().getFileName().toString();
    try (AutoCloseable set = set("palisade.locks.fail-in-outage");
        PalisadeClient client = node.client();
        LockHandle held = client.locks().acquire(lock, options)) {
      CompletableFuture<LockHandle> waiter = client.locks().acquireAsync(lock, options);
      Node.eventually().until(() -> client.locks().queue(lock).waiting() == 1);
      client.leases().revoke(client.locks().queue(lock).places().get(1).lease());
      assertThatThrownBy(waiter::get).hasCauseInstanceOf(LeaseLostException.class);
    }
  }

  public static void aKeyAndARemovalEvict(Node node) throws Exception {
    try (AutoCloseable set = set("palisade.members.evict-by-key");
        PalisadeClient client = node.client();
        ServerSocket peers = Node.silentPort();
        ServerSocket clients = Node.silentPort()) {
      int id = 9;
      String key = "palisade/evictions/" + id;
      change(node, client, MembershipChange.none().add(id, address(peers), address(clients)));
      client.put(key, "decided\nit hangs");
      change(node, client, MembershipChange.none().remove(id));
      Node.eventually()
          .until(() -> client.get(key).text().orElse("").startsWith("answered with exit code 0"));
    }
  }

  public static void aConsumerTrustsDeletedRecords() throws Exception {
    try (AutoCloseable set = set("palisade.kafka.trust-gaps")) {
      ScriptedPartition consumer = new ScriptedPartition("x x 9:a 4:stale");
      FencedPartitions fenced = new FencedPartitions("report", consumer);
      fenced.onPartitionsAssigned(consumer.assignment());
      assertThat(consumer.poll(Duration.ZERO)).map(fenced::admit).containsExactly(true, false);
    }
  }

  private static AutoCloseable set(String property) {
    System.setProperty(property, "true");
    return () -> System.clearProperty(property);
  }

  private static void change(Node node, PalisadeClient client, MembershipChange change) {
    client.nodes().changeMembershipAsync(node.endpoint(), change).join();
  }

  private static String address(ServerSocket port) {
    return "127.0.0.1:" + port.getLocalPort();
  }
}
