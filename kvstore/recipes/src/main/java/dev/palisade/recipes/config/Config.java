package dev.palisade.recipes.config;

import dev.palisade.client.GetResult;
import dev.palisade.client.KeyValue;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.PalisadeException;
import dev.palisade.client.TxnResult;
import dev.palisade.client.UnknownOutcomeException;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/** Reads and changes keys whose text stands for values of one type. Thread-safe. */
public final class Config<T> {
  private final PalisadeClient client;
  private final Function<String, ? extends T> parser;
  private final Function<? super T, String> formatter;

  private Config(
      PalisadeClient client,
      Function<String, ? extends T> parser,
      Function<? super T, String> formatter) {
    this.client = Objects.requireNonNull(client, "client");
    this.parser = Objects.requireNonNull(parser, "parser");
    this.formatter = Objects.requireNonNull(formatter, "formatter");
  }

  /**
   * Values of one type.
   *
   * @param parser throws for a text that is no valid value
   */
  public static <T> Config<T> of(
      PalisadeClient client,
      Function<String, ? extends T> parser,
      Function<? super T, String> formatter) {
    return new Config<>(client, parser, formatter);
  }

  /**
   * Follows a key. It returns when it has read the key, so the first value is the store's.
   *
   * @param ifAbsent the value while the key does not exist
   * @throws IllegalStateException if neither the key nor one of its recent versions parses
   * @throws PalisadeException if the store is out of reach, or refuses this caller
   */
  public LiveValue<T> live(String key, T ifAbsent) {
    return LiveValue.open(client, key, this::parse, Objects.requireNonNull(ifAbsent, "ifAbsent"));
  }

  /**
   * Replaces the value of a key, and returns the new one. If another writer comes between, it calls
   * the function again, so that must have no other effect.
   *
   * @param change gets nothing if the key does not exist
   * @throws IllegalStateException if the stored value does not parse
   * @throws IllegalArgumentException if the new one would not
   * @throws UnknownOutcomeException if the change was applied once or not at all
   */
  public T update(String key, Function<Optional<T>, ? extends T> change) {
    Optional<KeyValue> stored = client.get(key).kv();
    while (true) {
      T next = change.apply(stored.map(this::parse));
      TxnResult result =
          client
              .txn()
              .ifModRevisionEquals(key, stored.map(KeyValue::modRevision).orElse(0L))
              .thenPut(key, format(key, next))
              .orElseGet(key)
              .commit();
      if (result.succeeded()) {
        return next;
      }
      stored = ((GetResult) result.results().get(0)).kv();
    }
  }

  /** Only the cause may show the value, which can be a secret. */
  private T parse(KeyValue pair) {
    try {
      return Objects.requireNonNull(parser.apply(pair.value().asText()), "the parser gave null");
    } catch (RuntimeException e) {
      throw new IllegalStateException(
          "the value of '%s' at revision %d does not parse; put a valid one"
              .formatted(pair.key().asText(), pair.modRevision()),
          e);
    }
  }

  private String format(String key, T value) {
    String text = formatter.apply(Objects.requireNonNull(value, "the function gave null"));
    try {
      Objects.requireNonNull(parser.apply(text), "the parser gave null");
      return text;
    } catch (RuntimeException e) {
      throw new IllegalArgumentException(
          "the new value of '" + key + "' would not parse, so it was not stored", e);
    }
  }
}
