package dev.palisade.client;

import dev.palisade.client.internal.engine.KeyTree;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/** All pairs of a {@link View}, as the store had them at one revision. Immutable. */
public final class ViewSnapshot {
  private final KeyTree keys;
  private final long revision;

  ViewSnapshot(KeyTree keys, long revision) {
    this.keys = keys;
    this.revision = revision;
  }

  /** The revision of the store; it also rises with changes outside the view. */
  public long revision() {
    return revision;
  }

  /** The pair with this whole key; empty if it is absent, or outside the view. */
  public Optional<KeyValue> get(Bytes key) {
    return pairOf(keys.get(key.content()));
  }

  public Optional<KeyValue> get(String key) {
    return get(Bytes.of(key));
  }

  /** The value of this key as text. */
  public Optional<String> text(String key) {
    return get(key).map(pair -> pair.value().asText());
  }

  /** The pairs as a map that iterates in the order of keys. It copies nothing. */
  public Map<Bytes, KeyValue> asMap() {
    return Collections.unmodifiableMap(new Pairs());
  }

  /** What counts against the limit: all keys and values, and 256 bytes for each pair. */
  public long bytes() {
    return keys.bytes();
  }

  @Override
  public String toString() {
    return keys.size() + " pairs at revision " + revision;
  }

  List<Changes.Change> since(KeyTree earlier) {
    return keys.since(earlier).stream()
        .map(
            each ->
                new Changes.Change(
                    Bytes.of(each.key()), pairOf(each.now()), pairOf(each.before()), false))
        .toList();
  }

  private static Optional<KeyValue> pairOf(dev.palisade.proto.kv.@Nullable KeyValue pair) {
    return Optional.ofNullable(pair).map(WireResults::keyValue);
  }

  private final class Pairs extends AbstractMap<Bytes, KeyValue> {
    @Override
    public @Nullable KeyValue get(@Nullable Object key) {
      return key instanceof Bytes bytes ? ViewSnapshot.this.get(bytes).orElse(null) : null;
    }

    @Override
    public boolean containsKey(@Nullable Object key) {
      return get(key) != null;
    }

    @Override
    public Set<Map.Entry<Bytes, KeyValue>> entrySet() {
      return new AbstractSet<>() {
        @Override
        public int size() {
          return keys.size();
        }

        @Override
        public Iterator<Map.Entry<Bytes, KeyValue>> iterator() {
          return StreamSupport.stream(keys.spliterator(), false)
              .map(WireResults::keyValue)
              .map(pair -> Map.entry(pair.key(), pair))
              .iterator();
        }
      };
    }
  }
}
