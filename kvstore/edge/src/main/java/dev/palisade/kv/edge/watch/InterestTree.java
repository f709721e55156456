package dev.palisade.kv.edge.watch;

import dev.palisade.kv.state.command.Command.KeyRange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A map of interests that finds those which contain a key, in about logarithmic time. An interval
 * tree: a treap by the start of the ranges, in which each node knows the greatest end below it.
 * Immutable, so another thread can search it without a copy while watches come and go.
 */
final class InterestTree<V> {
  private static final class Node<V> {
    final Interest interest;
    final V value;
    final int priority;
    final @Nullable Node<V> left;
    final @Nullable Node<V> right;
    final byte @Nullable [] greatestEnd;

    Node(
        Interest interest, V value, int priority, @Nullable Node<V> left, @Nullable Node<V> right) {
      this.interest = interest;
      this.value = value;
      this.priority = priority;
      this.left = left;
      this.right = right;
      greatestEnd = greater(greater(interest.range().toExclusive(), left), right);
    }

    Node<V> with(@Nullable Node<V> newLeft, @Nullable Node<V> newRight) {
      return new Node<>(interest, value, priority, newLeft, newRight);
    }

    private static byte @Nullable [] greater(byte @Nullable [] end, @Nullable Node<?> below) {
      return below != null && Interest.compareEnds(below.greatestEnd, end) > 0
          ? below.greatestEnd
          : end;
    }
  }

  private final @Nullable Node<V> root;
  private final long seed;

  /**
   * An empty tree.
   *
   * @param seed keeps clients from guessing its shape
   */
  InterestTree(long seed) {
    this(null, seed);
  }

  private InterestTree(@Nullable Node<V> root, long seed) {
    this.root = root;
    this.seed = seed;
  }

  boolean isEmpty() {
    return root == null;
  }

  @Nullable V get(Interest interest) {
    Node<V> node = root;
    while (node != null) {
      int order = interest.compareTo(node.interest);
      if (order == 0) {
        return node.value;
      }
      node = order < 0 ? node.left : node.right;
    }
    return null;
  }

  InterestTree<V> with(Interest interest, V value) {
    int priority = new SplittableRandom(seed).nextInt();
    return new InterestTree<>(
        put(root, new Node<>(interest, value, priority, null, null)), seed + 1);
  }

  InterestTree<V> without(Interest interest) {
    return new InterestTree<>(delete(root, interest), seed);
  }

  /** All values, in the order of their ranges. */
  List<V> values() {
    List<V> all = new ArrayList<>();
    addAll(root, all);
    return all;
  }

  /** The values of the interests whose range contains the key. */
  List<V> containing(byte[] key) {
    List<V> found = new ArrayList<>();
    search(
        root,
        key,
        value -> {
          found.add(value);
          return false;
        });
    return found;
  }

  /** Whether one of {@link #containing} passes the test. */
  boolean anyContaining(byte[] key, Predicate<V> test) {
    return search(root, key, test);
  }

  private boolean search(@Nullable Node<V> node, byte[] key, Predicate<V> test) {
    if (node == null || !isBefore(key, node.greatestEnd)) {
      return false;
    }
    if (search(node.left, key, test)) {
      return true;
    }
    KeyRange range = node.interest.range();
    if (Arrays.compareUnsigned(range.from(), key) > 0) {
      return false;
    }
    return (isBefore(key, range.toExclusive()) && test.test(node.value))
        || search(node.right, key, test);
  }

  private static boolean isBefore(byte[] key, byte @Nullable [] end) {
    return end == null || Arrays.compareUnsigned(key, end) < 0;
  }

  private void addAll(@Nullable Node<V> node, List<V> all) {
    if (node != null) {
      addAll(node.left, all);
      all.add(node.value);
      addAll(node.right, all);
    }
  }

  private Node<V> put(@Nullable Node<V> node, Node<V> leaf) {
    if (node == null) {
      return leaf;
    }
    int order = leaf.interest.compareTo(node.interest);
    if (order == 0) {
      return new Node<>(node.interest, leaf.value, node.priority, node.left, node.right);
    }
    if (order < 0) {
      Node<V> left = put(node.left, leaf);
      return left.priority > node.priority
          ? left.with(left.left, node.with(left.right, node.right))
          : node.with(left, node.right);
    }
    Node<V> right = put(node.right, leaf);
    return right.priority > node.priority
        ? right.with(node.with(node.left, right.left), right.right)
        : node.with(node.left, right);
  }

  private @Nullable Node<V> delete(@Nullable Node<V> node, Interest gone) {
    if (node == null) {
      return null;
    }
    int order = gone.compareTo(node.interest);
    if (order == 0) {
      return join(node.left, node.right);
    }
    return order < 0
        ? node.with(delete(node.left, gone), node.right)
        : node.with(node.left, delete(node.right, gone));
  }

  /** Joins two trees; every interest of the first is lower. */
  private @Nullable Node<V> join(@Nullable Node<V> lower, @Nullable Node<V> upper) {
    if (lower == null || upper == null) {
      return lower == null ? upper : lower;
    }
    return lower.priority > upper.priority
        ? lower.with(lower.left, join(lower.right, upper))
        : upper.with(join(lower, upper.left), upper.right);
  }
}
