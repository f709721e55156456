package dev.palisade.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.cli.base.ExitCode;
import dev.palisade.kv.audit.AuditLog;
import dev.palisade.kv.edge.audit.AuditedAction;
import dev.palisade.raft.jobs.Jobs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AuditCommandTest {
  @TempDir private Path folder = Path.of("");

  private static AuditedAction action(String who) {
    return new AuditedAction(
        AuditedAction.Kind.ADMINISTRATION,
        who,
        "",
        "change-access",
        new byte[0],
        0,
        "done",
        "",
        0,
        0);
  }

  @Test
  void theLogIsShownAndItsChangesAreFound() throws IOException {
    try (Jobs jobs = Jobs.withoutNode()) {
      AuditLog log =
          new AuditLog(jobs, folder.resolve("audit"), AuditedAction.Kind.ADMINISTRATION, false);
      log.add(action("ann"));
      log.add(action("bob"));
    }

    assertThat(Run.in(folder).palisade("audit", "show", "audit", "--who", "bob").out())
        .hasLineCount(1)
        .contains("\"who\":\"bob\"");
    assertThat(Run.in(folder).palisade("audit", "verify", "audit").out())
        .startsWith("3 records are intact, 0 were lost");

    Path file = folder.resolve("audit/00000001.jsonl");
    Files.writeString(file, Files.readString(file).replace("ann", "eve"));
    Run changed = Run.in(folder).palisade("audit", "verify", "audit");
    assertThat(changed.exitCode()).isEqualTo(ExitCode.ERROR);
    assertThat(changed.err()).contains("is broken at line 2 of");
  }
}
