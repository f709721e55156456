package dev.palisade.sim.oracle;

import dev.palisade.kv.state.command.Command.Guard;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Keeps {@link Oracle#ONE_STEP}. Each call puts a value of its own, by which its entry is known.
 * Not thread-safe.
 */
public final class AtomicCalls {
  /** What a call does if its compares hold. */
  public record Intent(
      String value, List<String> puts, List<String> deletions, List<Guard> releases) {}

  private final OwnershipOracle ownership;
  private final TreeMap<String, Intent> intents = new TreeMap<>();
  private final TreeMap<String, Transition> applied = new TreeMap<>();
  private final TreeSet<String> refused = new TreeSet<>();

  AtomicCalls(OwnershipOracle ownership) {
    this.ownership = ownership;
  }

  /** A client sends this call, once. */
  public void sent(Intent intent) {
    intents.put(intent.value, intent);
  }

  void applied(Transition entry) {
    for (String key : entry.changedKeys()) {
      KeyState.Pair pair = entry.after().get(key);
      Intent intent = pair == null ? null : intents.get(pair.value());
      if (intent != null) {
        requireWhole(intent, entry);
        requireNotBoth(intent.value);
      }
    }
  }

  private void requireWhole(Intent intent, Transition entry) {
    Transition earlier = applied.put(intent.value, entry);
    if (earlier != null && earlier.index() != entry.index()) {
      throw new Violation(
          Oracle.ONE_STEP,
          "the entries %d and %d both apply %s".formatted(earlier.index(), entry.index(), intent));
    }
    boolean isWhole =
        intent.puts.stream()
                .map(entry.after()::get)
                .allMatch(pair -> pair != null && pair.value().equals(intent.value))
            && intent.deletions.stream().noneMatch(entry.after().pairs()::containsKey)
            && intent.releases.stream().noneMatch(ownership::isLive);
    if (!isWhole) {
      throw new Violation(
          Oracle.ONE_STEP, "entry %d applies only a part of %s".formatted(entry.index(), intent));
    }
  }

  /** The client was told that the call had taken effect by this revision. */
  public void succeeded(String value, long revision) {
    Transition entry = applied.get(value);
    if (entry == null || revision <= entry.before().revision()) {
      throw new Violation(
          Oracle.ACKNOWLEDGED_WRITES,
          "%s is acknowledged at revision %d, but was not written by then"
              .formatted(value, revision));
    }
  }

  /** The client was told that the call was refused, or that its compares failed. */
  public void refused(String value) {
    refused.add(value);
    requireNotBoth(value);
  }

  private void requireNotBoth(String value) {
    if (refused.contains(value) && applied.containsKey(value)) {
      throw new Violation(
          Oracle.CERTAIN_REFUSAL,
          "the write of %s was refused, but it is applied".formatted(value));
    }
  }
}
