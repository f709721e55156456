package dev.palisade.cli.local;

/** Releases something when this process is ended by Ctrl-C or SIGTERM. */
public final class AtExit implements AutoCloseable {
  private final Thread hook;

  public AtExit(Runnable giveBack) {
    hook = new Thread(giveBack, "give-back");
    Runtime.getRuntime().addShutdownHook(hook);
  }

  /** It was already released in the normal way. */
  @Override
  public void close() {
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException exiting) {
      // The hook runs anyway, and finds little to do.
      return;
    }
  }
}
