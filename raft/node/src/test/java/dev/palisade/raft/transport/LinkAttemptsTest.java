package dev.palisade.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.raft.detect.LinkErrors.Cause;
import io.grpc.Status;
import java.io.IOException;
import java.net.ConnectException;
import java.net.UnknownHostException;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.Test;

class LinkAttemptsTest {
  @Test
  void theCauseOfAFailedCallIsFoundBelowItsStatus() {
    assertThat(causeOf(new UnknownHostException("n2"))).isEqualTo(Cause.DNS);
    assertThat(causeOf(new IOException(new SSLHandshakeException("expired")))).isEqualTo(Cause.TLS);
    assertThat(causeOf(new ConnectException("Connection refused"))).isEqualTo(Cause.REFUSED);
    assertThat(causeOf(new ConnectException("connection timed out"))).isEqualTo(Cause.OTHER);
  }

  @Test
  void aSlowPeerGetsMoreTimeForItsGreetingWithEachAttempt() {
    LinkAttempts attempts = new LinkAttempts(LinkAttempts.GREETING_MILLIS);
    for (long seconds : new long[] {8, 16, 32, 32}) {
      assertThat(attempts.greetingMillis()).isEqualTo(1_000 * seconds);
      attempts.wasNotGreeted();
    }
    attempts.succeeded();
    assertThat(attempts.greetingMillis()).isEqualTo(8_000);
  }

  private static Cause causeOf(Exception cause) {
    return LinkAttempts.causeOf(Status.UNAVAILABLE.withCause(cause).asRuntimeException());
  }
}
