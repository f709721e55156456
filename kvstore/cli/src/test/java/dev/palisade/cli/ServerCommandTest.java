package dev.palisade.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.server.config.ConfigKey;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class ServerCommandTest {
  @Test
  void theHelpListsEachSettingOnceInItsGroup(@TempDir Path folder) {
    String help = Run.in(folder).palisade("server", "--help").out();

    assertThat(help)
        .containsSubsequence("A first cluster:", " --node-id=", "Addresses:", " --config=")
        .doesNotContain("--until-stdin-closes");
    for (ConfigKey key : ConfigKey.values()) {
      assertThat(help).containsOnlyOnce(" --" + key.key() + "=");
    }
  }
}
