package dev.palisade.kv.audit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.palisade.kv.edge.audit.AuditedAction;
import dev.palisade.raft.jobs.Jobs;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AuditLogTest {
  @TempDir private Path directory = Path.of("");

  private static AuditedAction put(String key) {
    return new AuditedAction(
        AuditedAction.Kind.WRITE,
        "ann",
        "10.0.0.1:5",
        "put",
        key.getBytes(StandardCharsets.UTF_8),
        0,
        "fenced",
        "token 3 of fence 'f' is stale",
        0,
        0);
  }

  private Path folder() {
    return directory.resolve("audit");
  }

  private Path write(boolean hashesKeys, String... keys) {
    try (Jobs jobs = Jobs.withoutNode()) {
      AuditLog log = new AuditLog(jobs, folder(), AuditedAction.Kind.WRITE, hashesKeys);
      for (String key : keys) {
        log.add(put(key));
      }
    }
    return folder().resolve("00000001.jsonl");
  }

  private AuditReader.Verdict read(List<String> lines) throws IOException {
    return AuditReader.read(folder(), lines::add);
  }

  @Test
  void aLogContinuesAfterARestartAndATornLine() throws IOException {
    Path file = write(false, "a", "quote\" and \n");
    Files.writeString(file, "{\"number\":4,\"at", StandardOpenOption.APPEND);
    write(false, "c");

    List<String> lines = new ArrayList<>();
    assertThat(read(lines).records()).isEqualTo(4);
    assertThat(lines.get(1)).startsWith("{\"number\":2,").contains("\"subject\":\"a\"");
    assertThat(lines.get(2)).contains("\"subject\":\"quote\\\" and \\n\"");
    assertThat(lines.get(3)).startsWith("{\"number\":4,").contains("token 3 of fence 'f' is stale");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-------");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(folder())))
        .isEqualTo("rwx------");
  }

  @Test
  void everyChangeOfARecordIsFound() throws IOException {
    Path file = write(false, "a", "b", "c");
    List<String> lines = Files.readAllLines(file);

    assertBroken(file, lines.get(0), lines.get(1), lines.get(3));
    assertBroken(file, lines.get(0), lines.get(2), lines.get(1), lines.get(3));
    assertBroken(file, lines.get(0), lines.get(1).replace("ann", "eve"), lines.get(2));
    assertBroken(file, lines.get(1), lines.get(2), lines.get(3));
    Files.write(file, lines);
    assertThat(read(new ArrayList<>()).lastHash()).isEqualTo(Chain.hashOf(lines.get(3)));
  }

  private void assertBroken(Path file, String... lines) throws IOException {
    Files.write(file, List.of(lines));
    assertThatThrownBy(() -> read(new ArrayList<>())).isInstanceOf(AuditBrokenException.class);
  }

  @Test
  void keysCanBeHashed() throws IOException {
    assertThat(Files.readString(write(true, "patient/4711")))
        .doesNotContain("patient")
        .contains("\"subject\":\"sha256:");
  }

  /** Anybody can be refused, with keys of any length and as fast as the network allows. */
  @Test
  @Tag("long")
  void aFloodOfLongRecordsIsCountedInsteadOfKept() throws IOException {
    String longKey = "k".repeat(4_096);
    int refusals = 10_000;
    try (Jobs jobs = Jobs.withoutNode()) {
      AuditLog log = new AuditLog(jobs, folder(), AuditedAction.Kind.WRITE, false);
      for (int i = 0; i < refusals; i++) {
        log.add(put(longKey));
      }
    }
    AuditReader.Verdict verdict = read(new ArrayList<>());
    assertThat(verdict.records()).isBetween(3L, 9_000L);
    assertThat(verdict.lost()).isBetween(1_000L, (long) refusals);
  }

  /** A disk that is full, or a loss of power, can leave files without a whole record. */
  @Test
  void filesThatCouldNotBeginNeitherBreakTheChainNorDisplaceRecords() throws IOException {
    write(false, "a");
    for (int number = 2; number <= 16; number++) {
      String torn = number % 2 == 0 ? "" : "{\"number\":3,\"at";
      Files.writeString(folder().resolve("%08d.jsonl".formatted(number)), torn);
    }
    write(false, "b");

    List<String> lines = new ArrayList<>();
    assertThat(read(lines).records()).isEqualTo(3);
    assertThat(lines.get(1)).contains("\"subject\":\"a\"");
    assertThat(lines.get(2)).startsWith("{\"number\":3,").contains("\"subject\":\"b\"");
  }

  @Test
  void strangersCannotPushOldRecordsOut() throws IOException {
    write(false, "old");
    AuditedAction refusal =
        new AuditedAction(
            AuditedAction.Kind.STRANGER,
            "",
            "10.0.0.9:5",
            "put",
            new byte[0],
            0,
            "unknown-caller",
            "",
            0,
            0);
    try (Jobs jobs = Jobs.withoutNode()) {
      AuditLog log = new AuditLog(jobs, folder(), AuditedAction.Kind.WRITE, false);
      for (int i = 0; i < 10_000; i++) {
        log.add(refusal);
      }
      log.add(put("new"));
    }

    List<String> lines = new ArrayList<>();
    read(lines);
    assertThat(lines).filteredOn(line -> line.contains("unknown-caller")).hasSize(100);
    assertThat(lines).filteredOn(line -> line.contains("\"subject\":\"new\"")).hasSize(1);
    assertThat(lines)
        .filteredOn(line -> line.contains("audit-strangers"))
        .extracting(line -> Long.parseLong(line.replaceFirst(".*\"count\":(\\d+).*", "$1")))
        .satisfies(
            counts ->
                assertThat(counts.stream().mapToLong(Long::longValue).sum()).isEqualTo(9_900));
  }
}
