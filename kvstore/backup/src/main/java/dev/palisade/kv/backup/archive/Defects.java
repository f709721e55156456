package dev.palisade.kv.backup.archive;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The damaged objects that were met. It names the first thousand, and counts the others. Not
 * thread-safe.
 */
public final class Defects implements Consumer<Archive.DamagedException> {
  private static final int MOST_NAMED = 1_000;

  private final TreeMap<String, String> byObject = new TreeMap<>();
  private long unnamed;

  @Override
  public void accept(Archive.DamagedException damage) {
    if (byObject.size() < MOST_NAMED) {
      byObject.putIfAbsent(damage.object(), String.valueOf(damage.getMessage()));
    } else if (!has(damage.object())) {
      unnamed++;
    }
  }

  boolean has(String object) {
    return byObject.containsKey(object);
  }

  /** A sentence for each. */
  public List<String> texts() {
    List<String> texts = new ArrayList<>(byObject.values());
    if (unnamed > 0) {
      texts.addFirst(unnamed + " objects are missing or damaged besides these");
    }
    return texts;
  }
}
