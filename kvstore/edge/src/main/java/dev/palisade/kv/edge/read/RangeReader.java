package dev.palisade.kv.edge.read;

import dev.palisade.kv.edge.admission.Connection;
import dev.palisade.kv.state.StateView;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Runs reads that may take long on another thread than the applying one. Each sees the state as it
 * was when the read became ready. The applying thread calls this; it must not block.
 */
public interface RangeReader {
  /**
   * Runs this read of this connection, or tells it why it cannot; closes the view in either case.
   */
  void run(Connection connection, StateView view, LongRead read);

  /**
   * The same for a step of a {@link LongAnswer} or of a read for watches, from any thread. Steps
   * are short and few, so they run one after the other, wait for no other reads, and are refused
   * only if the node stops.
   */
  default void runStep(Connection connection, StateView view, LongRead step) {
    run(connection, view, step);
  }

  /** Reads a few keys here; returns false instead while such reads wait for the disk. */
  default boolean tryGet(Runnable here) {
    here.run();
    return true;
  }

  /** Reads one key: here, or on another thread and a view while such reads wait for the disk. */
  default void runGet(Runnable here, Supplier<StateView> view, LongRead aside) {
    here.run();
  }

  /**
   * A read that is ready. Both methods end it; {@code failed} may follow a {@code run} that failed.
   */
  interface LongRead {
    /**
     * Runs the read; a failure ends only this read.
     *
     * @param pause is called every few rows, to let other threads go first. If it throws, the read
     *     passes the exception on, and runs again on the same view, where a query continues its
     *     work.
     */
    void run(StateView view, Runnable pause);

    /** The read did not run or failed: tells the caller. */
    void failed(String why);

    /** A read that never pauses. */
    static LongRead of(Consumer<StateView> read, Consumer<String> failed) {
      return new LongRead() {
        @Override
        public void run(StateView view, Runnable pause) {
          read.accept(view);
        }

        @Override
        public void failed(String why) {
          failed.accept(why);
        }
      };
    }
  }
}
