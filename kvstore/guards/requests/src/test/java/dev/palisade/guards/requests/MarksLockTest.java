package dev.palisade.guards.requests;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.palisade.client.FenceToken;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A file of marks has one user at a time. */
@Timeout(60)
final class MarksLockTest {
  private static final FenceToken OLD = new FenceToken("report", 7);
  private static final FenceToken NEW = new FenceToken("report", 9);

  @TempDir private Path folder = Path.of("");

  /** Opens the marks, prints the result, and keeps them open until its input ends. */
  static final class Service {
    private Service() {}

    public static void main(String[] arguments) {
      try (TokenMarks marks = new TokenMarks(Path.of(arguments[0]))) {
        System.out.println("mark " + marks.mark("report"));
        System.in.readAllBytes();
      } catch (IOException refusal) {
        System.out.println(refusal.getMessage());
      }
    }
  }

  private Path file() {
    return folder.resolve("marks");
  }

  private Process startService() throws IOException {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    String classes = System.getProperty("java.class.path");
    return new ProcessBuilder(java, "-cp", classes, Service.class.getName(), file().toString())
        .start();
  }

  @Test
  void aSecondInstanceFailsHereAndInAnotherProcessAndTheFirstForgetsNothing() throws Exception {
    try (TokenMarks first = new TokenMarks(file())) {
      assertThat(first.admit(OLD)).isTrue();
      assertThatThrownBy(() -> new TokenMarks(file()))
          .isInstanceOf(IOException.class)
          .hasMessageContaining("already open in this process");
      Process second = startService();
      second.getOutputStream().close();
      assertThat(second.inputReader(UTF_8).readLine()).contains("in use by another process");
      second.waitFor();
      assertThat(first.admit(NEW)).isTrue();
    }
    try (TokenMarks restarted = new TokenMarks(file())) {
      assertThat(restarted.admit(OLD)).isFalse();
    }
  }

  @Test
  void theMarksOfAKilledProcessOpen() throws Exception {
    Files.writeString(file(), "9 report\n");
    Process first = startService();
    try {
      assertThat(first.inputReader(UTF_8).readLine()).isEqualTo("mark 9");
      assertThatThrownBy(() -> new TokenMarks(file())).hasMessageContaining("another process");
    } finally {
      first.destroyForcibly().waitFor();
    }
    try (TokenMarks next = new TokenMarks(file())) {
      assertThat(next.admit(OLD)).isFalse();
    }
  }

  @Test
  void marksBehindALinkAreKeptAndLockedAtItsTarget() throws IOException {
    Path link = Files.createSymbolicLink(folder.resolve("link"), file());
    try (TokenMarks marks = new TokenMarks(link)) {
      assertThat(marks.admit(NEW)).isTrue();
      assertThatThrownBy(() -> new TokenMarks(file())).hasMessageContaining("already open");
    }
    assertThat(link).isSymbolicLink();
    assertThat(file()).hasContent("9 report");
  }

  @Test
  void aClosedInstanceAdmitsNothing() throws IOException {
    TokenMarks closed = new TokenMarks(file());
    assertThat(closed.admit(OLD)).isTrue();
    closed.close();
    try (TokenMarks next = new TokenMarks(file())) {
      assertThat(next.admit(NEW)).isTrue();
      assertThatThrownBy(() -> closed.admit(OLD)).hasMessageContaining("closed");
      closed.close();
      assertThatThrownBy(() -> new TokenMarks(file())).hasMessageContaining("already open");
    }
  }

  @Test
  void theFileStaysLockedUntilARunningWriteHasEnded() throws IOException {
    TokenMarks first = new TokenMarks(file());
    TokenMarks.Write closedMeanwhile =
        () -> {
          first.close();
          assertThatThrownBy(() -> new TokenMarks(file())).hasMessageContaining("already open");
        };
    assertThat(first.run(OLD, closedMeanwhile)).isTrue();
    try (TokenMarks next = new TokenMarks(file())) {
      assertThat(next.mark("report")).isEqualTo(7);
    }
  }

  @Test
  void aDamagedFileIsNotLeftLocked() throws IOException {
    Files.writeString(file(), "nine report\n");
    assertThatThrownBy(() -> new TokenMarks(file())).hasMessageContaining("damaged line");
    Files.writeString(file(), "9 report\n");
    try (TokenMarks repaired = new TokenMarks(file())) {
      assertThat(repaired.admit(OLD)).isFalse();
    }
  }
}
