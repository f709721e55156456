package dev.palisade.sim.oracle;

import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Query;
import dev.palisade.kv.state.command.RangeQuery;
import dev.palisade.kv.state.store.Store;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** All keys at one revision. Keys and values are strings in ISO 8859-1. Immutable. */
public record KeyState(long revision, NavigableMap<String, Pair> pairs) {
  /** One version of a key. */
  public record Pair(String key, String value, long createRevision, long modRevision, long lease) {}

  static KeyState of(KvStateMachine machine) {
    RangeQuery all =
        new RangeQuery(
            new Command.KeyRange(new byte[1], null),
            1_000,
            Store.Direction.ASCENDING,
            RangeQuery.Shape.PAIRS);
    Query.Answer answer = machine.read(new Query.Range(all, new Query.At.Newest()));
    if (!(answer instanceof Query.Answer.Ranged ranged) || ranged.result().more()) {
      throw new IllegalStateException("the oracles cannot read all keys: " + answer);
    }
    TreeMap<String, Pair> pairs = new TreeMap<>();
    for (Outcome.KeyValue each : ranged.result().pairs()) {
      String key = CommittedChanges.text(each.key());
      String value = CommittedChanges.text(each.value());
      pairs.put(key, new Pair(key, value, each.createRevision(), each.modRevision(), each.lease()));
    }
    return new KeyState(machine.revision(), pairs);
  }

  public @Nullable Pair get(String key) {
    return pairs.get(key);
  }

  /** The pairs with this prefix, in the order of their keys. */
  public List<Pair> below(String prefix) {
    return List.copyOf(pairs.subMap(prefix, prefix + Character.MAX_VALUE).values());
  }

  /** The key that leads the queue of a lock or an election; null if the queue is empty. */
  public @Nullable Pair firstOf(String queue) {
    return below(queue + "/").stream()
        .min(Comparator.comparingLong(Pair::createRevision))
        .orElse(null);
  }

  /** The keys that were put or deleted since an earlier state, in their order. */
  public List<String> changedSince(KeyState before) {
    TreeSet<String> keys = new TreeSet<>(pairs.keySet());
    keys.addAll(before.pairs.keySet());
    return keys.stream().filter(key -> !Objects.equals(get(key), before.get(key))).toList();
  }
}
