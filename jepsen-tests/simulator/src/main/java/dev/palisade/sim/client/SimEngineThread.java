package dev.palisade.sim.client;

import dev.palisade.client.internal.engine.Call;
import dev.palisade.client.internal.engine.ClientEngine;
import dev.palisade.client.internal.engine.EngineThread;
import dev.palisade.client.internal.engine.Timers;

/** An engine whose turns are events of a simulated machine. Not thread-safe. */
record SimEngineThread(ClientEngine engine, Timers timers) implements EngineThread {
  @Override
  public void submit(Call call) {
    offer(
        () -> {
          engine.add(call);
          engine.flush();
        });
  }

  @Override
  public boolean offer(Runnable task) {
    timers.schedule(task, 0);
    return true;
  }

  /** A simulation has one thread, so nothing may wait. */
  @Override
  public boolean isCurrent() {
    return true;
  }

  @Override
  public void close() {
    engine.close(() -> {});
  }
}
