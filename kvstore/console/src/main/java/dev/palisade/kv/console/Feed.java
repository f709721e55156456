package dev.palisade.kv.console;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * What browsers get as server-sent events. There are two kinds: of a state, only the newest version
 * matters; an event is sent to everybody once. There is no queue for each browser: one that reads
 * slowly skips states, and one that returns continues after the last number it has seen. So a
 * browser costs the memory of one message, whatever it does. Thread-safe.
 */
final class Feed {
  /** Many times as many states as are renewed all the time. */
  private static final int MOST_STATES = 1_000;

  private static final int MOST_EVENTS = 2_000;

  /** The limit of all states together, and of all events. */
  static final long MOST_CHARACTERS = 2 << 20;

  private record Message(long number, String type, String json) {}

  /** Everything that is kept. */
  private final TreeMap<Long, Message> messages = new TreeMap<>();

  private final Kept<String> states = new Kept<>(MOST_STATES);
  private final Kept<Long> events = new Kept<>(MOST_EVENTS);
  private long last;
  private int readers;
  private long lastReadNanos = System.nanoTime();
  private boolean isClosed;

  /** Messages of one kind by name, the oldest first. */
  private final class Kept<K> {
    private final int most;
    private final Map<K, Message> byName = new LinkedHashMap<>();
    private long characters;

    Kept(int most) {
      this.most = most;
    }

    /** Replaces the message with this name, and forgets the oldest ones beyond the limits. */
    void put(K name, Message message) {
      forget(name);
      byName.put(name, message);
      messages.put(message.number(), message);
      characters += message.json().length();
      while (byName.size() > most || characters > MOST_CHARACTERS) {
        forget(byName.keySet().iterator().next());
      }
    }

    void forgetAll() {
      List.copyOf(byName.keySet()).forEach(this::forget);
    }

    private void forget(K name) {
      Message old = byName.remove(name);
      if (old != null) {
        messages.remove(old.number());
        characters -= old.json().length();
      }
    }
  }

  /** Replaces the state with this type and name; forgets those that are oldest by now. */
  synchronized void state(String type, String name, String json) {
    states.put(type + " " + name, new Message(++last, type, json));
    notifyAll();
  }

  synchronized void event(String type, String json) {
    events.put(last + 1, new Message(++last, type, json));
    notifyAll();
  }

  /** A browser is about to read after a time without any: the states of back then are not true. */
  synchronized void resume() {
    states.forgetAll();
    lastReadNanos = System.nanoTime();
  }

  /** Whether a browser reads now, or did so a moment ago. */
  synchronized boolean isRead() {
    return !isClosed
        && (readers > 0 || System.nanoTime() - lastReadNanos < TimeUnit.SECONDS.toNanos(5));
  }

  /**
   * Writes everything after this number, and then what follows, for this long.
   *
   * @throws IOException if the browser has left
   */
  void write(OutputStream to, long after, long nanos) throws IOException, InterruptedException {
    long deadline = System.nanoTime() + nanos;
    begin();
    try {
      to.write(utf8("retry: 100\n\n"));
      long known = newest();
      long written = after <= known ? after : 0; // Numbers begin again with the process.
      for (Message each = next(written, 0); ; each = next(written, 0)) {
        if (each == null) {
          to.flush();
          each = next(written, deadline);
        }
        if (each == null || (each.number() > known && deadline - System.nanoTime() <= 0)) {
          return;
        }
        to.write(utf8("id: " + each.number() + "\nevent: " + each.type() + "\ndata: "));
        to.write(utf8(each.json()));
        to.write(utf8("\n\n"));
        written = each.number();
      }
    } finally {
      end();
    }
  }

  private synchronized void begin() {
    readers++;
  }

  private synchronized void end() {
    readers--;
    lastReadNanos = System.nanoTime();
  }

  private synchronized long newest() {
    return last;
  }

  /**
   * The next message after this number; null if there is none until the deadline.
   *
   * @param deadline in monotonic nanoseconds; 0 to return at once
   */
  private synchronized @Nullable Message next(long after, long deadline)
      throws InterruptedException {
    while (!isClosed) {
      Map.Entry<Long, Message> found = messages.higherEntry(after);
      if (found != null) {
        return found.getValue();
      }
      long millis = deadline == 0 ? 0 : TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime());
      if (millis <= 0) {
        return null;
      }
      wait(millis);
    }
    return null;
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  synchronized void close() {
    isClosed = true;
    notifyAll();
  }
}
