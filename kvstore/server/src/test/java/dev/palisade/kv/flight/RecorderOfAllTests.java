package dev.palisade.kv.flight;

import java.nio.file.Path;
import java.util.List;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;

/**
 * A JVM has one folder for the files of all its recordings, and the first recording chooses it.
 * This one comes before every test. Otherwise the folder would be the temporary one of some test,
 * and other tests would write there while JUnit deletes it.
 */
public final class RecorderOfAllTests implements LauncherSessionListener {
  @Override
  public void launcherSessionOpened(LauncherSession session) {
    try (FlightRecording first = new FlightRecording(0, Path.of("target", "flight"))) {
      first.start(List.of());
    }
  }
}
