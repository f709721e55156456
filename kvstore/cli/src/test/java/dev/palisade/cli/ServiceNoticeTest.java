package dev.palisade.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
class ServiceNoticeTest {
  @Test
  void systemdHearsThatTheNodeIsReady(@TempDir Path folder) throws Throwable {
    assertThat(heardAt(folder.resolve("notify").toString())).isEqualTo("READY=1");
    assertThat(heardAt("@palisade-test-" + ProcessHandle.current().pid())).isEqualTo("READY=1");
  }

  @Test
  void withoutSystemdNothingHappens() {
    ServiceNotice.of(Map.of()).send("READY=1");
  }

  private static String heardAt(String socket) throws Throwable {
    try (NoticeSocket systemd = new NoticeSocket(socket)) {
      ServiceNotice.of(Map.of("NOTIFY_SOCKET", socket)).send("READY=1");
      return String.join("\n", systemd.heard());
    }
  }
}
