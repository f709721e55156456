package dev.palisade.kv.server;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;

/**
 * By default, Awaitility sleeps 100 ms before each look. Most conditions here hold at once or a
 * moment later, so the pauses begin at zero and grow to that.
 */
public final class QuickPolls implements LauncherSessionListener {
  @Override
  public void launcherSessionOpened(LauncherSession session) {
    Awaitility.setDefaultPollDelay(Duration.ZERO);
    Awaitility.setDefaultPollInterval((looks, _) -> Duration.ofMillis(Math.min(100, 10L * looks)));
  }
}
