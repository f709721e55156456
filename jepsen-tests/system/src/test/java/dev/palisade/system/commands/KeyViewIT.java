package dev.palisade.system.commands;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.palisade.cli.Run;
import dev.palisade.client.Bytes;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.ReadOptions;
import dev.palisade.system.ProcessCluster;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code palisade top key} on a real node, and the commands that it prints in a real shell. */
@Timeout(300)
@TestInstance(Lifecycle.PER_CLASS)
@Tag("long")
class KeyViewIT {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  @TempDir private Path folder = Path.of("");
  private ProcessCluster temporary;
  private PalisadeClient client;
  private String endpoint;

  @BeforeAll
  void start() throws Exception {
    temporary = ProcessCluster.create(1);
    temporary.start();
    endpoint = temporary.endpoints().getFirst();
    client = PalisadeClient.builder().endpoints(endpoint).timeout(PATIENCE).build();
  }

  @AfterAll
  void stop() {
    client.close();
    temporary.close();
  }

  @Test
  void theHistoryGoesOnBeyondDeletionsAndEachChangeCanBeUndone() throws Exception {
    client.put("mode", "a");
    client.put("mode", "b");
    long deleted = client.delete("mode").revision();
    client.put("mod", "a neighbour");
    client.put("mode", "c");
    client.delete("mode");

    String shown = palisade("top", "key", "mode");

    assertThat(shown)
        .containsSubsequence(
            "mode does not exist",
            "deleted",
            "- c",
            "created",
            "+ c",
            "revision " + deleted + "  deleted",
            "- b",
            "changed",
            "- a",
            "+ b",
            "created",
            "+ a")
        .doesNotContain("neighbour");
    List<String> values = new ArrayList<>();
    for (String command : undoCommands(shown)) {
      paste(command);
      values.add(client.get("mode").text().orElse("none"));
    }
    assertThat(values).containsExactly("c", "none", "b", "a", "none");
    assertThat(
            client.lastChange(Bytes.of("mode"), ReadOptions.stale().atRevision(deleted + 1)).kv())
        .hasValueSatisfying(kv -> assertThat(kv.modRevision()).isEqualTo(deleted));
  }

  @Test
  void theCommandRewindsAnyKeyAndNoOther() throws Exception {
    List<Bytes> keys = new ArrayList<>(List.of(Bytes.wrap(new byte[] {'k', 0, -1})));
    List.of(
            " it's \"a\"  key ",
            "$HOME `pwd` ${sys:user.home}\\",
            "--yes",
            "--",
            "-",
            "~",
            "*;#!",
            "@file",
            "é\n\033[2J")
        .forEach(key -> keys.add(Bytes.of(key)));
    for (Bytes key : keys) {
      byte[] raw = key.toByteArray();
      Bytes longer = Bytes.wrap(Arrays.copyOf(raw, raw.length + 1));
      client.put(key, Bytes.of("good"));
      client.put(key, Bytes.of("bad"));
      client.put(longer, Bytes.of("stays"));
      String command =
          undoCommands(palisade("top", "key", "--hex", HexFormat.of().formatHex(raw))).getFirst();

      paste(command);

      assertThat(client.get(key).text()).as(command).contains("good");
      assertThat(client.get(longer).text()).as(command).contains("stays");
    }
  }

  @Test
  void pagesLeadToWhereCompactionEndsTheHistory() {
    client.put("count", "lost");
    client.put("count", "kept");
    client.put("gone", "x");
    long compacted = client.delete("gone").revision();
    client.put("count", "newest");
    client.compact(compacted);

    JsonObject first =
        JsonParser.parseString(palisade("top", "key", "count", "--limit=1", "-o", "json"))
            .getAsJsonObject();
    String second = palisade("top", "key", "count", "--at-revision=" + first.get("next_revision"));

    String end = "before revision " + compacted + " is compacted";
    assertThat(first.getAsJsonArray("changes"))
        .singleElement()
        .asString()
        .contains("[\"- kept\",\"+ newest\"]");
    assertThat(second).contains("kept", end).doesNotContain("lost", "newest");
    assertThat(undoCommands(second)).isEmpty();
    assertThat(palisade("top", "key", "gone")).contains("does not exist", end);
  }

  @Test
  void noCommandIsOfferedThatRewindWouldIgnore() {
    long plain = client.put("held", "x").revision();
    String lease =
        JsonParser.parseString(palisade("lease", "grant", "10m", "-o", "json"))
            .getAsJsonObject()
            .get("lease")
            .getAsString();
    palisade("put", "held", "y", "--lease=" + lease);

    assertThat(undoCommands(palisade("top", "key", "held", "--at-revision=" + plain))).isEmpty();
    palisade("lease", "revoke", lease);
    assertThat(palisade("top", "key", "held", "--limit=1")).contains("deleted", "No undo");
  }

  private static List<String> undoCommands(String shown) {
    String label = "  undo: ";
    return shown
        .lines()
        .filter(line -> line.startsWith(label))
        .map(line -> line.substring(label.length()))
        .toList();
  }

  /** The shell splits the line into arguments. The command gets only those, and a typed yes. */
  private void paste(String command) throws Exception {
    Process shell =
        new ProcessBuilder("sh", "-c", "palisade() { printf '%s\\n' \"$@\"; }; " + command)
            .directory(folder.toFile())
            .start();
    String words = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(shell.waitFor()).as(command).isZero();
    Run run =
        Run.in(folder)
            .onATerminal(100)
            .typing("yes\n")
            .palisade(words.lines().toArray(String[]::new));
    assertThat(run.exitCode()).as("%s: %s", command, run).isZero();
  }

  private String palisade(String... args) {
    List<String> words = new ArrayList<>(List.of("--timeout=60s"));
    words.addAll(List.of(args));
    words.add("--endpoints=" + endpoint);
    Run run = Run.in(folder).palisade(words.toArray(String[]::new));
    assertThat(run.exitCode()).as(run.err()).isZero();
    return run.out();
  }
}
