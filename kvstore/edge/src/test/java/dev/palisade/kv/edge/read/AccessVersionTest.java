package dev.palisade.kv.edge.read;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.edge.OneNode;
import dev.palisade.kv.edge.TextClient;
import dev.palisade.proto.kv.AccessRole;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.InvalidReason;
import dev.palisade.proto.kv.Result;
import dev.palisade.raft.FeatureLevel;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** A change of roles that names the version that its client has listed. */
class AccessVersionTest {
  private final OneNode node = OneNode.leadingAt(FeatureLevel.BASELINE);
  private final TextClient client = new TextClient(node);

  AccessVersionTest() throws IOException {}

  @Test
  void ofTwoChangesOfTheSameVersionOnlyTheFirstIsMade() throws IOException {
    client.run("change_access {put_role {name: 'a'}}");
    String listed = version(client);

    client.run("change_access {put_role {name: 'b'} if_version: %s}", listed);
    Result second = client.ask("change_access {put_role {name: 'c'} if_version: %s}", listed);

    assertThat(second.getError().getReason()).isEqualTo(InvalidReason.CHANGED);
    assertThat(client.run("list_access {}").getListAccess().getRolesList())
        .extracting(AccessRole::getName)
        .containsExactly("a", "b", "root");
  }

  @Test
  void aStrangerEnforcesRolesOnlyForAnAdministratorThatCanUndoIt() throws IOException {
    client.addPrincipal("ann", "rules {verbs: 'admin'}");
    client.addPrincipal("bob", "rules {verbs: 'lease'}");
    String before = version(client);
    String enforce = "change_access {enforce: true if_version: " + before + " administrator: '%s'}";

    for (String name : new String[] {"", "bob", "nobody"}) {
      assertThat(client.ask(enforce, name).getError().getMessage()).contains("could not undo it");
    }
    client.run(enforce, "ann");

    assertThat(version(new TextClient(node, "ann"))).isNotEqualTo(before);
    assertThat(client.ask(enforce, "ann").getError().getCode()).isEqualTo(ErrorCode.UNKNOWN_CALLER);
  }

  private static String version(TextClient asking) throws IOException {
    return Long.toUnsignedString(asking.run("list_access {}").getListAccess().getVersion());
  }
}
