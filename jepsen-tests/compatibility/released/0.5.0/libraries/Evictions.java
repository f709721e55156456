import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.client.MembershipChange;
import dev.palisade.client.PalisadeClient;
import dev.palisade.compatibility.libraries.Node;
import java.net.ServerSocket;

/** Has the leader call the fence command for a member. */
public class Evictions {
  public static void aChangeEvicts(Node node) throws Exception {
    try (PalisadeClient client = node.client();
        ServerSocket peers = Node.silentPort();
        ServerSocket clients = Node.silentPort()) {
      int id = 2;
      String key = "palisade/evictions/" + id;
      change(node, client, MembershipChange.none().add(id, address(peers), address(clients)));
      change(node, client, MembershipChange.none().evict(id, "it hangs"));
      Node.eventually()
          .untilAsserted(
              () ->
                  assertThat(client.get(key).text().orElse(""))
                      .startsWith("answered with exit code 0")
                      .contains("it hangs"));
    }
  }

  public static void aKeyDoesNotEvict(Node node) throws Exception {
    try (PalisadeClient client = node.client();
        ServerSocket peers = Node.silentPort();
        ServerSocket clients = Node.silentPort()) {
      int id = 3;
      String key = "palisade/evictions/" + id;
      change(node, client, MembershipChange.none().add(id, address(peers), address(clients)));
      client.put(key, "decided\nit hangs");
      change(node, client, MembershipChange.none().remove(id));
      assertThat(client.status(node.endpoint()).evictions()).noneMatch(each -> each.node() == id);
    }
  }

  private static void change(Node node, PalisadeClient client, MembershipChange change) {
    client.nodes().changeMembershipAsync(node.endpoint(), change).join();
  }

  private static String address(ServerSocket port) {
    return "127.0.0.1:" + port.getLocalPort();
  }
}
