package dev.palisade.cli;

import static dev.palisade.cli.StartNotices.PATIENCE_NANOS;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class StartNoticesTest {
  private final List<String> heard = new ArrayList<>();
  private final StartNotices notices = new StartNotices(heard::add);

  @Test
  void aNodeWhosePeersComeInTimeIsReadyWhenItServes() {
    notices.missesPeers(0);
    notices.missesPeers(PATIENCE_NANOS - 1);
    notices.started(PATIENCE_NANOS, 100);
    notices.missesPeers(2 * PATIENCE_NANOS + 99);
    assertThat(heard).isEmpty();

    notices.serves();
    assertThat(heard).containsExactly("READY=1", "STATUS=serving clients");
  }

  @Test
  void aNodeThatKeepsWaitingLetsTheInstallerGoOn() {
    notices.missesPeers(0);
    notices.missesPeers(PATIENCE_NANOS);
    notices.missesPeers(PATIENCE_NANOS + 1);
    notices.serves();

    assertThat(heard)
        .containsExactly("READY=1", "STATUS=waiting for other members", "STATUS=serving clients");
  }
}
