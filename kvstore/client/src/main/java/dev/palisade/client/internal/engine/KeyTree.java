package dev.palisade.client.internal.engine;

import com.google.protobuf.ByteString;
import dev.palisade.proto.kv.KeyValue;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An immutable sorted map of pairs. It is an AVL tree in which a change copies only the path to its
 * key, so the versions of a map share all else.
 */
public final class KeyTree implements Iterable<KeyValue> {
  public static final KeyTree EMPTY = new KeyTree(null);

  /** About the heap for the objects of one pair. */
  private static final int PAIR_BYTES = 256;

  private static final Comparator<ByteString> ORDER =
      ByteString.unsignedLexicographicalComparator();

  /** The versions of a key in two trees; null where it is absent. */
  public record Difference(ByteString key, @Nullable KeyValue before, @Nullable KeyValue now) {}

  private final @Nullable Node root;

  private KeyTree(@Nullable Node root) {
    this.root = root;
  }

  public int size() {
    return sizeOf(root);
  }

  /** The bytes of all keys and values, and a fixed amount for each pair. */
  public long bytes() {
    return bytesOf(root);
  }

  public @Nullable KeyValue get(ByteString key) {
    Node node = root;
    while (node != null) {
      int order = ORDER.compare(key, node.pair.getKey());
      if (order == 0) {
        return node.pair;
      }
      node = order < 0 ? node.left : node.right;
    }
    return null;
  }

  /** The pairs in the order of their keys. */
  @Override
  public Iterator<KeyValue> iterator() {
    return new Cursor(root);
  }

  /** The keys that differ, in their order. It skips the subtrees that both trees share. */
  public List<Difference> since(KeyTree earlier) {
    List<Difference> found = new ArrayList<>();
    Cursor before = new Cursor(earlier.root);
    Cursor now = new Cursor(root);
    for (skipShared(before, now); before.hasNext() || now.hasNext(); skipShared(before, now)) {
      int order =
          !now.hasNext() ? -1 : !before.hasNext() ? 1 : ORDER.compare(before.key(), now.key());
      ByteString key = order < 0 ? before.key() : now.key();
      KeyValue was = order <= 0 ? before.next() : null;
      KeyValue is = order >= 0 ? now.next() : null;
      if (!Objects.equals(was, is)) {
        found.add(new Difference(key, was, is));
      }
    }
    return found;
  }

  /** Afterwards, each cursor is at a pair or at its end. */
  private static void skipShared(Cursor one, Cursor other) {
    while (one.subtree != other.subtree) {
      (heightOf(one.subtree) > heightOf(other.subtree) ? one : other).descend();
    }
    one.subtree = null;
    other.subtree = null;
  }

  KeyTree with(KeyValue pair) {
    return new KeyTree(insert(root, pair));
  }

  KeyTree without(ByteString key) {
    return new KeyTree(remove(root, key));
  }

  int height() {
    return heightOf(root);
  }

  private static Node insert(@Nullable Node node, KeyValue pair) {
    if (node == null) {
      return new Node(null, pair, null);
    }
    int order = ORDER.compare(pair.getKey(), node.pair.getKey());
    if (order == 0) {
      return new Node(node.left, pair, node.right);
    }
    return order < 0
        ? balanced(insert(node.left, pair), node.pair, node.right)
        : balanced(node.left, node.pair, insert(node.right, pair));
  }

  private static @Nullable Node remove(@Nullable Node node, ByteString key) {
    if (node == null) {
      return null;
    }
    int order = ORDER.compare(key, node.pair.getKey());
    if (order != 0) {
      return order < 0
          ? balanced(remove(node.left, key), node.pair, node.right)
          : balanced(node.left, node.pair, remove(node.right, key));
    }
    if (node.right == null) {
      return node.left;
    }
    KeyValue next = new Cursor(node.right).next();
    return balanced(node.left, next, remove(node.right, next.getKey()));
  }

  /** Joins two subtrees whose heights differ by at most 2. */
  private static Node balanced(@Nullable Node left, KeyValue pair, @Nullable Node right) {
    if (left != null && left.height > heightOf(right) + 1) {
      Node inner = left.right;
      return inner == null || inner.height <= heightOf(left.left)
          ? new Node(left.left, left.pair, new Node(inner, pair, right))
          : new Node(
              new Node(left.left, left.pair, inner.left),
              inner.pair,
              new Node(inner.right, pair, right));
    }
    if (right != null && right.height > heightOf(left) + 1) {
      Node inner = right.left;
      return inner == null || inner.height <= heightOf(right.right)
          ? new Node(new Node(left, pair, inner), right.pair, right.right)
          : new Node(
              new Node(left, pair, inner.left),
              inner.pair,
              new Node(inner.right, right.pair, right.right));
    }
    return new Node(left, pair, right);
  }

  private static int heightOf(@Nullable Node node) {
    return node == null ? 0 : node.height;
  }

  private static int sizeOf(@Nullable Node node) {
    return node == null ? 0 : node.size;
  }

  private static long bytesOf(@Nullable Node node) {
    return node == null ? 0 : node.bytes;
  }

  private static final class Node {
    final @Nullable Node left;
    final KeyValue pair;
    final @Nullable Node right;
    final int height;
    final int size;
    final long bytes;

    Node(@Nullable Node left, KeyValue pair, @Nullable Node right) {
      this.left = left;
      this.pair = pair;
      this.right = right;
      height = 1 + Math.max(heightOf(left), heightOf(right));
      size = 1 + sizeOf(left) + sizeOf(right);
      bytes =
          bytesOf(left)
              + bytesOf(right)
              + pair.getKey().size()
              + pair.getValue().size()
              + PAIR_BYTES;
    }
  }

  /** What is left of a walk: a whole subtree, then each ancestor with its right side. */
  private static final class Cursor implements Iterator<KeyValue> {
    private final ArrayDeque<Node> ancestors = new ArrayDeque<>();
    @Nullable Node subtree;

    Cursor(@Nullable Node root) {
      subtree = root;
    }

    void descend() {
      Node top = Objects.requireNonNull(subtree);
      ancestors.push(top);
      subtree = top.left;
    }

    /** The first key after the subtree. */
    ByteString key() {
      return ancestors.element().pair.getKey();
    }

    @Override
    public boolean hasNext() {
      return subtree != null || !ancestors.isEmpty();
    }

    @Override
    public KeyValue next() {
      while (subtree != null) {
        descend();
      }
      Node next = ancestors.pop();
      subtree = next.right;
      return next.pair;
    }
  }
}
