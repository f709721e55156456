package dev.palisade.compatibility.upgrade;

import static dev.palisade.compatibility.upgrade.StagedLibraries.CHECKOUT;
import static dev.palisade.compatibility.upgrade.StagedLibraries.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The README's cluster and its two Java programs, with the commands that it prints. */
@Timeout(900)
class ReadmeIT {
  private static final Pattern BLOCK = Pattern.compile("(?sm)^```(\\w*)\n(.*?)^```");

  @Test
  void itShowsTheFilesThatItRuns() throws IOException {
    assertThat(blocks("java"))
        .startsWith(
            Files.readString(CHECKOUT.resolve("docs/examples/java/Greeting.java")),
            Files.readString(CHECKOUT.resolve("docs/examples/java/LateWrite.java")))
        .hasSize(3);
    assertThat(Files.readString(CHECKOUT.resolve("docs/examples/java/ShardWorker.java")))
        .contains(blocks("java").getLast().indent(4));
  }

  @Test
  @Tag("long")
  void itsCommandsPrintWhatItSays(@TempDir Path folder) throws Exception {
    for (String name : List.of("scripts", "docs", "kvstore")) {
      Files.createSymbolicLink(folder.resolve(name), CHECKOUT.resolve(name));
    }
    List<String> steps =
        blocks("").stream()
            .filter(block -> block.matches("(?s).*(cluster up|java -cp).*"))
            .toList();
    try {
      Subprocess run = shell(String.join("", steps), folder);

      assertThat(run.exitCode()).as(run.output()).isZero();
      assertThat(run.output())
          .containsSubsequence("hello from Java\n", "refused: worker-2 holds the lock\non time\n");
    } finally {
      shell("./scripts/palisade cluster down --wipe", folder);
    }
  }

  private static Subprocess shell(String script, Path folder)
      throws IOException, InterruptedException {
    ProcessBuilder shell = new ProcessBuilder("/bin/sh", "-ec", script).directory(folder.toFile());
    shell.environment().put("PALISADE_BUILD", "never");
    shell
        .environment()
        .put("PATH", System.getProperty("java.home") + "/bin:" + System.getenv("PATH"));
    return Subprocess.run(shell, PATIENCE);
  }

  private static List<String> blocks(String language) throws IOException {
    return BLOCK
        .matcher(Files.readString(CHECKOUT.resolve("README.md")))
        .results()
        .filter(block -> block.group(1).equals(language))
        .map(block -> block.group(2))
        .toList();
  }
}
