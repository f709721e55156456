package dev.palisade.raft.jobs;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.util.Locale;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives a thread a lower priority than the other threads of this process. On Linux it sets the nice
 * value, which Java's thread priorities do not change. On other systems it does nothing.
 */
final class LowPriority {
  private static final Logger LOG = LoggerFactory.getLogger(LowPriority.class);
  private static final int PRIO_PROCESS = 0;
  private static final int THIS_THREAD = 0;

  /**
   * A third of the weight of a normal thread. With much less, other programs of a busy machine
   * would stop long reads altogether.
   */
  private static final int NICE = 5;

  private LowPriority() {}

  /** Runs the work after lowering the priority of its thread. */
  static Runnable of(Runnable work) {
    return () -> {
      stepBack();
      work.run();
    };
  }

  private static void stepBack() {
    if (!System.getProperty("os.name", "").toLowerCase(Locale.ROOT).contains("linux")) {
      return;
    }
    try {
      Linker linker = Linker.nativeLinker();
      MethodHandle setPriority =
          linker.downcallHandle(
              linker.defaultLookup().find("setpriority").orElseThrow(),
              FunctionDescriptor.of(
                  ValueLayout.JAVA_INT,
                  ValueLayout.JAVA_INT,
                  ValueLayout.JAVA_INT,
                  ValueLayout.JAVA_INT));
      int result = (int) setPriority.invokeExact(PRIO_PROCESS, THIS_THREAD, NICE);
      if (result != 0) {
        LOG.info("a background thread runs at normal priority: setpriority returned {}", result);
      }
    } catch (Throwable e) {
      LOG.info("a background thread runs at normal priority: {}", e.toString());
    }
  }
}
