package dev.palisade.sim.oracle;

import dev.palisade.kv.state.command.Outcome.FenceState;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The revisions at which the tokens of some exclusive locks ended. Not thread-safe. */
public final class TokenEnds {
  /** The live token of each lock; 0 for none. */
  private final TreeMap<String, Long> live = new TreeMap<>();

  private final TreeMap<String, TreeMap<Long, Long>> ends = new TreeMap<>();

  /** Follows a lock from now on. */
  public void follow(String lock) {
    live.putIfAbsent(lock, 0L);
  }

  /** An entry was applied for the first time, and this is the newest revision. */
  void applied(Function<String, @Nullable FenceState> fences, long revision) {
    for (Map.Entry<String, Long> each : live.entrySet()) {
      FenceState state = fences.apply(each.getKey());
      long token = state == null || state.released() ? 0 : state.currentToken();
      if (each.getValue() != 0 && each.getValue() != token) {
        ends.computeIfAbsent(each.getKey(), _ -> new TreeMap<>()).put(each.getValue(), revision);
      }
      each.setValue(token);
    }
  }

  /** The newest revision when this token ended; {@link Long#MAX_VALUE} while it is live. */
  public long endOf(String lock, long token) {
    TreeMap<Long, Long> known = ends.get(lock);
    return known == null ? Long.MAX_VALUE : known.getOrDefault(token, Long.MAX_VALUE);
  }
}
