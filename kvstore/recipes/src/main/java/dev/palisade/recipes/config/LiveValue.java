package dev.palisade.recipes.config;

import dev.palisade.client.KeyRange;
import dev.palisade.client.KeyValue;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.PalisadeException;
import dev.palisade.client.ReadOptions;
import dev.palisade.client.View;
import dev.palisade.recipes.internal.Problem;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The newest value of a key that parses. It follows the store until it is closed. Thread-safe. */
public final class LiveValue<T> implements Supplier<T>, AutoCloseable {
  /** How many versions it looks back for one that parses. */
  private static final int MAX_EARLIER_VERSIONS = 16;

  private final PalisadeClient client;
  private final String key;
  private final Function<KeyValue, T> parser;
  private final T ifAbsent;
  private final View view;
  private final Problem invalid;
  private volatile T value;
  private volatile @Nullable IllegalStateException problem;

  /** The version that it has last parsed. Guarded by this. */
  private Optional<KeyValue> seen = Optional.empty();

  private LiveValue(PalisadeClient client, String key, Function<KeyValue, T> parser, T ifAbsent) {
    this.client = client;
    this.key = key;
    this.parser = parser;
    this.ifAbsent = ifAbsent;
    value = ifAbsent;
    invalid = new Problem("live value '" + key + "'");
    view = client.view(KeyRange.key(key));
  }

  static <T> LiveValue<T> open(
      PalisadeClient client, String key, Function<KeyValue, T> parser, T ifAbsent) {
    LiveValue<T> live = new LiveValue<>(client, key, parser, ifAbsent);
    try {
      live.refresh(true);
      live.view.addListener((now, changes) -> live.refresh(false));
    } catch (RuntimeException failure) {
      live.close();
      throw failure;
    }
    return live;
  }

  /** Never waits or fails. In an outage, it is the last value that the store had. */
  @Override
  public T get() {
    return value;
  }

  /**
   * Calls a listener with the current value, and then with each new one. It may block; its next
   * call then has the newest value.
   */
  public void onChange(Consumer<? super T> listener) {
    AtomicReference<@Nullable T> told = new AtomicReference<>();
    view.addListener(
        (now, changes) -> {
          T current = refresh(false);
          if (!current.equals(told.getAndSet(current))) {
            listener.accept(current);
          }
        });
  }

  /** Why the stored value is not used; empty if it is. */
  public Optional<IllegalStateException> problem() {
    return Optional.ofNullable(problem);
  }

  /** False while the value may be more than five seconds out of date. */
  public boolean isInTouch() {
    return view.isInTouch();
  }

  @Override
  public void close() {
    view.close();
  }

  String key() {
    return key;
  }

  private synchronized T refresh(boolean isFirst) {
    Optional<KeyValue> stored = view.snapshot().get(key);
    if (stored.equals(seen)) {
      return value;
    }
    seen = stored;
    try {
      value = stored.map(parser).orElse(ifAbsent);
      problem = null;
    } catch (IllegalStateException failure) {
      Optional<T> earlier = lastGoodBefore(stored.orElseThrow(), failure);
      if (isFirst && earlier.isEmpty()) {
        throw failure; // The default would be a silent change of the configuration.
      }
      value = earlier.orElse(value);
      problem = failure;
      // Without the parser's own words, which may quote a secret.
      invalid.report("keeps the last good value, because " + failure.getMessage(), null);
    }
    return value;
  }

  /** From the store's history, so that a process that starts now agrees with those that run. */
  private Optional<T> lastGoodBefore(KeyValue bad, IllegalStateException failure) {
    KeyValue later = bad;
    for (int i = 0; i < MAX_EARLIER_VERSIONS; i++) {
      try {
        ReadOptions before = ReadOptions.linearizable().atRevision(later.modRevision() - 1);
        Optional<KeyValue> earlier = client.get(key, before).kv();
        if (earlier.isEmpty()) {
          return Optional.of(ifAbsent);
        }
        later = earlier.get();
        return Optional.of(parser.apply(later));
      } catch (PalisadeException unreadable) {
        failure.addSuppressed(unreadable);
        break;
      } catch (IllegalStateException alsoBad) {
        failure.addSuppressed(alsoBad);
      }
    }
    return Optional.empty();
  }
}
