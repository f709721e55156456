package dev.palisade.kv.state.prefixes;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds the prefixes that explain where keys were added, at any depth. If {@code events/team-7/}
 * gets most new keys, it names that one and not {@code events/}. If each session adds a few keys
 * below {@code sessions/ID/}, it names {@code sessions/}.
 *
 * <p>It keeps a trie of the created and deleted keys. When the trie is full, the nodes with the
 * fewest changes merge into their parents. Not thread-safe.
 */
final class GrowingPrefixes {
  static final int MOST_NODES = 4_096;
  private static final int MOST_DEPTH = 16;

  /** A child is named if it has this share of the gain that larger siblings leave unexplained. */
  private static final double LEAST_SHARE = 0.1;

  /** Siblings that gain fewer keys are more likely records than collections. */
  private static final int LEAST_KEYS = 5;

  private final byte[] prefix;
  private final Node root = new Node();
  private int nodes;

  private record Found(byte[] prefix, long keys) {}

  GrowingPrefixes(byte[] prefix) {
    this.prefix = prefix;
  }

  /** Adds a key with the prefix: 1 if it was created, -1 if it was deleted. */
  void add(byte[] key, int keys) {
    if (nodes + MOST_DEPTH > MOST_NODES) {
      for (long least = 2; nodes > MOST_NODES / 2; least *= 2) {
        nodes = root.prune(least);
      }
    }
    Node node = root;
    int at = prefix.length;
    for (int depth = 0; ; depth++) {
      node.keys += keys;
      node.changes++;
      Name name = Name.in(key, at);
      if (!name.isPrefix() || depth == MOST_DEPTH) {
        return;
      }
      node = node.children.computeIfAbsent(name, _ -> new Node());
      nodes += node.changes == 0 ? 1 : 0;
      at += name.length();
    }
  }

  /** Those with the highest gain first. */
  List<byte[]> find(int most) {
    List<Found> found = new ArrayList<>();
    root.sumGains();
    explain(root, prefix, found);
    return found.stream()
        .sorted(Comparator.comparingLong(Found::keys).reversed())
        .limit(most)
        .map(Found::prefix)
        .toList();
  }

  int nodes() {
    return nodes;
  }

  private static void explain(Node node, byte[] path, List<Found> found) {
    List<Map.Entry<Name, Node>> children = new ArrayList<>(node.children.entrySet());
    children.sort(Comparator.comparingLong(child -> -child.getValue().gain));
    long unexplained = node.gain;
    for (Map.Entry<Name, Node> child : children) {
      long gain = child.getValue().gain;
      boolean standsOut = gain >= LEAST_KEYS || gain == unexplained || path.length == 0;
      if (gain == 0 || !standsOut || gain < LEAST_SHARE * unexplained) {
        break;
      }
      explain(child.getValue(), child.getKey().after(path), found);
      unexplained -= gain;
    }
    if (unexplained > 0) {
      found.add(new Found(path, unexplained));
    }
  }

  /** Its figures include those of its children. */
  private static final class Node {
    final Map<Name, Node> children = new LinkedHashMap<>();
    long changes;
    long keys;

    /** The keys without those of prefixes that shrink, which must not hide one that grows. */
    long gain;

    /** Returns how many nodes are left below it. */
    int prune(long leastChanges) {
      children.values().removeIf(child -> child.changes < leastChanges);
      int left = children.size();
      for (Node child : children.values()) {
        left += child.prune(leastChanges);
      }
      return left;
    }

    void sumGains() {
      long own = keys;
      gain = 0;
      for (Node child : children.values()) {
        child.sumGains();
        own -= child.keys;
        gain += child.gain;
      }
      gain += Math.max(0, own);
    }
  }
}
