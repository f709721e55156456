package dev.palisade.recipes.internal;

import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.jspecify.annotations.Nullable;

/** Runs a handler of the application, so that an interrupt for it reaches nothing else. */
public final class UserCode {
  /** A call of a handler. */
  public interface Call {
    /** Whatever it throws is a failure of the handler. */
    void run() throws Exception;
  }

  private @Nullable Thread thread;

  /** Runs it on this thread, and returns what it has thrown, errors included. */
  public Optional<Throwable> run(Call call) {
    Callable<Boolean> callable =
        () -> {
          call.run();
          return true;
        };
    FutureTask<Boolean> task = new FutureTask<>(callable);
    runOn(Thread.currentThread());
    task.run();
    runOn(null);
    boolean unused = Thread.interrupted();
    try {
      task.get();
      return Optional.empty();
    } catch (ExecutionException e) {
      return Optional.ofNullable(e.getCause());
    } catch (InterruptedException e) {
      return Optional.of(e); // A task that is done does not wait.
    }
  }

  private synchronized void runOn(@Nullable Thread current) {
    thread = current;
  }

  /** Interrupts the handler, if one runs. */
  public synchronized void interrupt() {
    if (thread != null) {
      thread.interrupt();
    }
  }

  /** Where the handler is now, for a report; null if none runs. */
  public synchronized @Nullable Throwable position() {
    if (thread == null) {
      return null;
    }
    Throwable position = new Throwable("the handler is here");
    position.setStackTrace(thread.getStackTrace());
    return position;
  }
}
