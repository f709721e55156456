package dev.palisade.compatibility.libraries;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

/** Collects the warnings of the libraries until it is closed. Thread-safe. */
final class Warnings extends Handler implements AutoCloseable {
  private final Logger log = Logger.getLogger("dev.palisade");
  private final Queue<String> messages = new ConcurrentLinkedQueue<>();

  Warnings() {
    log.setLevel(Level.WARNING); // A command that ran in this process turns the root logger off.
    log.setUseParentHandlers(false);
    log.addHandler(this);
  }

  String text() {
    return String.join("\n", messages);
  }

  @Override
  public void publish(LogRecord record) {
    messages.add(record.getMessage());
  }

  @Override
  public void flush() {}

  @Override
  public void close() {
    log.removeHandler(this);
    log.setUseParentHandlers(true);
    log.setLevel(null);
  }
}
