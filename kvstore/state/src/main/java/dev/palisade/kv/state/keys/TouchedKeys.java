package dev.palisade.kv.state.keys;

import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Condition;
import dev.palisade.kv.state.command.Keys;
import dev.palisade.kv.state.command.Step;
import java.util.Arrays;
import java.util.List;

/** Finds the single keys that a command names and will look up. */
public final class TouchedKeys {
  private TouchedKeys() {}

  /** Adds them; some may occur twice. */
  public static void addTo(List<byte[]> keys, Command command) {
    if (command instanceof Command.Write write) {
      addTo(keys, write.root());
    }
  }

  private static void addTo(List<byte[]> keys, Step step) {
    switch (step) {
      case Step.Put put -> add(keys, put.key());
      case Step.Get get -> add(keys, get.key());
      case Step.Delete delete -> addSingle(keys, delete.range());
      case Step.Range range -> addSingle(keys, range.range().keys());
      case Step.OfFence _ -> {}
      case Step.Choice choice -> {
        for (Condition condition : choice.conditions()) {
          if (condition instanceof Condition.OfKeys compare) {
            addSingle(keys, compare.keys());
          }
        }
        choice.success().forEach(each -> addTo(keys, each));
      }
    }
  }

  private static void addSingle(List<byte[]> keys, Command.KeyRange range) {
    if (Keys.isSingleKey(range)) {
      add(keys, range.from());
    }
  }

  /** A compare-and-set names its key twice in a row. */
  private static void add(List<byte[]> keys, byte[] key) {
    if (keys.isEmpty() || !Arrays.equals(keys.getLast(), key)) {
      keys.add(key);
    }
  }
}
