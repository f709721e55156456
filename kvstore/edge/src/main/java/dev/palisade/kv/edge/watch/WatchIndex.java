package dev.palisade.kv.edge.watch;

import dev.palisade.kv.state.ChangeReader.Wish;
import dev.palisade.kv.state.command.Command.KeyRange;
import dev.palisade.kv.state.keys.Revision;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Finds the watches that ask for a key among many, in about logarithmic time. An interval tree: a
 * treap of the interests by the start of their ranges, in which each node knows the greatest end
 * below it. Not thread-safe.
 */
final class WatchIndex {
  /** The watches with one interest. */
  static final class Group {
    final Interest interest;
    final Set<Watch> watches = new LinkedHashSet<>(2);

    private final long priority;
    private byte @Nullable [] greatestEnd;
    private @Nullable Group left;
    private @Nullable Group right;

    private Group(Interest interest, long priority) {
      this.interest = interest;
      this.priority = priority;
      this.greatestEnd = interest.range().toExclusive();
    }

    private Group with(@Nullable Group newLeft, @Nullable Group newRight) {
      left = newLeft;
      right = newRight;
      greatestEnd = interest.range().toExclusive();
      for (Group below : new Group[] {newLeft, newRight}) {
        if (below != null && Interest.compareEnds(below.greatestEnd, greatestEnd) > 0) {
          greatestEnd = below.greatestEnd;
        }
      }
      return this;
    }
  }

  private final SplittableRandom priorities;
  private @Nullable Group root;

  /**
   * An empty index.
   *
   * @param seed keeps clients from guessing the shape of the tree
   */
  WatchIndex(long seed) {
    priorities = new SplittableRandom(seed);
  }

  boolean isEmpty() {
    return root == null;
  }

  void add(Watch watch) {
    Group group = find(watch.interest());
    if (group == null) {
      group = new Group(watch.interest(), priorities.nextLong());
      root = insert(root, group);
    }
    group.watches.add(watch);
  }

  void remove(Watch watch) {
    Group group = find(watch.interest());
    if (group != null && group.watches.remove(watch) && group.watches.isEmpty()) {
      root = delete(root, group);
    }
  }

  /** All watches, in the order of their ranges. */
  List<Watch> watches() {
    List<Watch> all = new ArrayList<>();
    addAll(root, all);
    return all;
  }

  /** The groups that a revision concerns, each with its changes. */
  LinkedHashMap<Group, List<Revision.Change>> concernedBy(Revision revision) {
    LinkedHashMap<Group, List<Revision.Change>> concerned = new LinkedHashMap<>();
    for (Revision.Change change : revision.changes()) {
      for (Group group : containing(change.now().key())) {
        if (group.interest.includes(change)) {
          concerned.computeIfAbsent(group, _ -> new ArrayList<>(1)).add(change);
        }
      }
    }
    return concerned;
  }

  /** What its watches together want of the changes of a key. */
  Wish wishFor(byte[] key) {
    Wish wish = Wish.NOTHING;
    for (Group group : containing(key)) {
      Wish its = group.interest.wish();
      wish = its.compareTo(wish) > 0 ? its : wish;
    }
    return wish;
  }

  private List<Group> containing(byte[] key) {
    List<Group> found = new ArrayList<>();
    addContaining(root, key, found);
    return found;
  }

  private static void addContaining(@Nullable Group node, byte[] key, List<Group> found) {
    if (node == null || !isBefore(key, node.greatestEnd)) {
      return;
    }
    addContaining(node.left, key, found);
    KeyRange range = node.interest.range();
    if (Arrays.compareUnsigned(range.from(), key) <= 0) {
      if (isBefore(key, range.toExclusive())) {
        found.add(node);
      }
      addContaining(node.right, key, found);
    }
  }

  private static boolean isBefore(byte[] key, byte @Nullable [] end) {
    return end == null || Arrays.compareUnsigned(key, end) < 0;
  }

  private static void addAll(@Nullable Group node, List<Watch> all) {
    if (node != null) {
      addAll(node.left, all);
      all.addAll(node.watches);
      addAll(node.right, all);
    }
  }

  private @Nullable Group find(Interest interest) {
    Group node = root;
    while (node != null) {
      int order = interest.compareTo(node.interest);
      if (order == 0) {
        return node;
      }
      node = order < 0 ? node.left : node.right;
    }
    return null;
  }

  private static Group insert(@Nullable Group node, Group added) {
    if (node == null) {
      return added;
    }
    if (added.priority > node.priority) {
      Halves halves = split(node, added.interest);
      return added.with(halves.below, halves.above);
    }
    return added.interest.compareTo(node.interest) < 0
        ? node.with(insert(node.left, added), node.right)
        : node.with(node.left, insert(node.right, added));
  }

  private record Halves(@Nullable Group below, @Nullable Group above) {}

  /** Splits a tree at an interest that it does not have. */
  private static Halves split(@Nullable Group node, Interest at) {
    if (node == null) {
      return new Halves(null, null);
    }
    if (node.interest.compareTo(at) < 0) {
      Halves halves = split(node.right, at);
      return new Halves(node.with(node.left, halves.below), halves.above);
    }
    Halves halves = split(node.left, at);
    return new Halves(halves.below, node.with(halves.above, node.right));
  }

  private static @Nullable Group delete(@Nullable Group node, Group gone) {
    if (node == null || node == gone) {
      return node == null ? null : join(node.left, node.right);
    }
    return gone.interest.compareTo(node.interest) < 0
        ? node.with(delete(node.left, gone), node.right)
        : node.with(node.left, delete(node.right, gone));
  }

  /** Joins two trees; every interest of the first is lower. */
  private static @Nullable Group join(@Nullable Group lower, @Nullable Group upper) {
    if (lower == null || upper == null) {
      return lower == null ? upper : lower;
    }
    return lower.priority > upper.priority
        ? lower.with(lower.left, join(lower.right, upper))
        : upper.with(join(lower, upper.left), upper.right);
  }
}
