package dev.palisade.system.languages;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * A process that uses the lock of its language. Each line that it reads begins with the name of a
 * turn, which is also the name of the holder:
 *
 * <pre>
 * a lock NAME TTL WAIT      answers "token N"
 * a put KEY VALUE
 * a delete KEY
 * a move FROM TO VALUE      deletes and puts in one write
 * a work SECONDS            fails as soon as the turn signals its loss
 * a release
 * fork LINE                 only in Python: a child process runs that line
 * </pre>
 *
 * It answers "ok", or one of "lost", "timeout", "unknown" and "error" with the message.
 */
final class Worker implements AutoCloseable {
  static final Duration PATIENCE = Duration.ofSeconds(120);

  private final Process process;
  private final Path errors;

  Worker(Project project, List<String> addresses, Map<String, String> variables)
      throws IOException {
    errors = Files.createTempFile(project.folder(), "worker", ".log");
    ProcessBuilder command = project.command("worker", String.join(",", addresses));
    command.environment().putAll(variables);
    process = command.redirectError(errors.toFile()).start();
  }

  String ask(String line) throws IOException {
    send(line);
    return answer();
  }

  void does(String line) throws IOException {
    assertThat(ask(line)).as(line).isEqualTo("ok");
  }

  void send(String line) throws IOException {
    process.outputWriter(UTF_8).append(line).append('\n').flush();
  }

  /** Awaits the lock that was asked for. */
  long token() throws IOException {
    String answer = answer();
    assertThat(answer).startsWith("token ");
    return Long.parseLong(answer.substring("token ".length()));
  }

  boolean hasAnswered() throws IOException {
    return process.inputReader(UTF_8).ready();
  }

  String answer() throws IOException {
    await("the worker answers")
        .atMost(PATIENCE)
        .pollInterval(Duration.ofMillis(10))
        .until(() -> hasAnswered() || !process.isAlive());
    String answer = process.inputReader(UTF_8).readLine();
    return answer == null ? "ended: " + log() : answer;
  }

  /** Lets the program reach its last line, and awaits its exit. */
  void finish() throws IOException {
    process.outputWriter(UTF_8).close();
    await("the worker exits").atMost(PATIENCE).until(() -> !process.isAlive());
    assertThat(process.exitValue()).as(log()).isZero();
  }

  /** What it has written to standard error. */
  String log() throws IOException {
    return Files.readString(errors);
  }

  void signal(String name) throws IOException, InterruptedException {
    Process kill = new ProcessBuilder("sh", "-c", "kill -" + name + " " + process.pid()).start();
    assertThat(kill.waitFor()).isZero();
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
