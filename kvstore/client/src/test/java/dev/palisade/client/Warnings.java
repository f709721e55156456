package dev.palisade.client;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

/** What the client logs about callbacks, until it is closed. */
final class Warnings extends Handler implements AutoCloseable {
  private final Logger log = Logger.getLogger(PalisadeClient.class.getName());
  private final List<LogRecord> records = new CopyOnWriteArrayList<>();

  Warnings() {
    log.addHandler(this);
  }

  List<String> texts() {
    return records.stream().map(LogRecord::getMessage).toList();
  }

  boolean has(Throwable thrown) {
    return records.stream().anyMatch(each -> thrown.equals(each.getThrown()));
  }

  @Override
  public void publish(LogRecord record) {
    records.add(record);
  }

  @Override
  public void flush() {}

  @Override
  public void close() {
    log.removeHandler(this);
  }
}
