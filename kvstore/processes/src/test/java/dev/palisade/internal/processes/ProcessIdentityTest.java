package dev.palisade.internal.processes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.internal.processes.ProcessIdentity.Life;
import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class ProcessIdentityTest {
  private final Process sleeper;
  private final ProcessIdentity identity;

  ProcessIdentityTest() throws IOException {
    sleeper = new ProcessBuilder("/bin/sh", "-c", "read line").start();
    identity = ProcessIdentity.of(sleeper);
  }

  @BeforeEach
  void isRunningAtFirst() {
    assertThat(identity.life()).isEqualTo(Life.RUNNING);
  }

  @AfterEach
  void end() {
    sleeper.destroyForcibly();
  }

  @Test
  void aProcessIsPausedAndResumedAndKilled() throws IOException, InterruptedException {
    assertThat(identity.pause()).isTrue();
    assertThat(identity.life()).isEqualTo(Life.PAUSED);
    assertThat(identity.resume()).isTrue();
    assertThat(identity.life()).isEqualTo(Life.RUNNING);
    assertThat(identity.kill()).isTrue();
    assertThat(identity.life()).isEqualTo(Life.GONE);
    assertThat(identity.kill()).as("a second kill").isFalse();
    assertThat(identity.stop()).as("a stop after the kill").isFalse();
    assertThat(identity.pause()).as("a pause after the kill").isFalse();
  }

  @Test
  void aPausedProcessThatCannotReactIsStoppedAtOnce() throws IOException, InterruptedException {
    identity.pause();
    assertThat(identity.stop()).isTrue();
    assertThat(identity.life()).isEqualTo(Life.GONE);
    assertThat(sleeper.waitFor()).as("exit code after SIGKILL").isEqualTo(128 + 9);
  }

  @Test
  void aLaterProcessWithTheSameIdNeverGetsASignal() throws IOException, InterruptedException {
    ProcessIdentity earlier = new ProcessIdentity(identity.pid(), identity.birth() + "0");
    assertThat(earlier.life()).isEqualTo(Life.GONE);
    assertThat(earlier.signal(Signal.KILL)).isFalse();
    assertThat(earlier.kill()).isFalse();
    assertThat(identity.life()).isEqualTo(Life.RUNNING);
  }
}
