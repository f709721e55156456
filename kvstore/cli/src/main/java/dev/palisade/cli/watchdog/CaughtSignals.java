package dev.palisade.cli.watchdog;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import sun.misc.Signal;
import sun.misc.SignalHandler;

/** Until it is closed, signals that are meant for the command do not end this process. */
final class CaughtSignals implements AutoCloseable {
  private final Map<Signal, SignalHandler> before = new LinkedHashMap<>();

  /** Ctrl-\ reaches the command through its group; the JVM would answer it with a thread dump. */
  private final long quitHandler = Libc.ignore(PosixSignal.QUIT.number());

  CaughtSignals(Consumer<PosixSignal> listener) {
    for (PosixSignal each : PosixSignal.PASSED_ON) {
      Signal signal = new Signal(each.name());
      try {
        before.put(signal, Signal.handle(signal, _ -> listener.accept(each)));
      } catch (IllegalArgumentException reserved) {
        // With -Xrs the signal ends this process, and the watchdog ends the command.
      }
    }
  }

  @Override
  public void close() {
    before.forEach(Signal::handle);
    Libc.call("signal", PosixSignal.QUIT.number(), quitHandler);
  }
}
