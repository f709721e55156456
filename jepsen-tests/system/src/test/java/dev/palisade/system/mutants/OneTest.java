package dev.palisade.system.mutants;

import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/** A process that runs one test method; its exit code is the verdict. */
final class OneTest {
  static final int PASSED = 0;

  /** Differs from 1, with which a JVM exits if it cannot load a class. */
  static final int FAILED = 3;

  private static final int NOT_RUN = 4;

  private OneTest() {}

  /** Arguments: the full name of the class, and the name of the method. */
  public static void main(String[] arguments) throws ClassNotFoundException {
    Class<?> type = Class.forName(arguments[0]);
    LauncherDiscoveryRequestBuilder request = LauncherDiscoveryRequestBuilder.request();
    Arrays.stream(type.getDeclaredMethods())
        .filter(method -> method.getName().equals(arguments[1]))
        .forEach(method -> request.selectors(DiscoverySelectors.selectMethod(type, method)));
    SummaryGeneratingListener listener = new SummaryGeneratingListener();
    LauncherFactory.create().execute(request.build(), listener);
    TestExecutionSummary summary = listener.getSummary();
    summary.printFailuresTo(new PrintWriter(System.out, true, StandardCharsets.UTF_8));
    if (summary.getTestsFailedCount() > 0) {
      System.exit(FAILED);
    }
    System.exit(summary.getTestsSucceededCount() > 0 ? PASSED : NOT_RUN);
  }
}
