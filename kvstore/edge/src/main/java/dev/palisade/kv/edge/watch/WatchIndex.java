package dev.palisade.kv.edge.watch;

import dev.palisade.kv.state.ChangeReader;
import dev.palisade.kv.state.ChangeReader.Wish;
import dev.palisade.kv.state.keys.Revision;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Finds the watches that ask for a key among many. Not thread-safe. */
final class WatchIndex {
  /** The watches with one interest. Most have only one, which needs no set. */
  static final class Group {
    final Interest interest;
    private @Nullable Watch only;
    private @Nullable Set<Watch> several;

    private Group(Watch first) {
      interest = first.interest();
      only = first;
    }

    /** A copy. */
    List<Watch> watches() {
      if (several != null) {
        return List.copyOf(several);
      }
      return only == null ? List.of() : List.of(only);
    }

    private void add(Watch watch) {
      if (several == null) {
        several = new LinkedHashSet<>(watches());
        only = null;
      }
      several.add(watch);
    }

    private boolean remove(Watch watch) {
      if (only == watch) {
        only = null;
        return true;
      }
      return several != null && several.remove(watch);
    }

    private boolean isEmpty() {
      return several == null ? only == null : several.isEmpty();
    }
  }

  /** The changes that concern a group lie within these sub-numbers. */
  record Span(int from, int toExclusive) {
    private Span through(Span later) {
      return new Span(from, later.toExclusive);
    }
  }

  private InterestTree<Group> groups;
  private int size;
  private int interests;

  /**
   * An empty index.
   *
   * @param seed keeps clients from guessing the shape of the tree
   */
  WatchIndex(long seed) {
    groups = new InterestTree<>(seed);
  }

  boolean isEmpty() {
    return size == 0;
  }

  int size() {
    return size;
  }

  /** How many different things its watches ask for. */
  int interests() {
    return interests;
  }

  /** Adds a watch that it does not have. */
  void add(Watch watch) {
    Group group = groups.get(watch.interest());
    if (group == null) {
      interests++;
      groups = groups.with(watch.interest(), new Group(watch));
    } else {
      group.add(watch);
    }
    size++;
  }

  void remove(Watch watch) {
    Group group = groups.get(watch.interest());
    if (group != null && group.remove(watch)) {
      size--;
      interests -= group.isEmpty() ? 1 : 0;
      groups = group.isEmpty() ? groups.without(group.interest) : groups;
    }
  }

  /** All watches, in the order of their ranges. */
  List<Watch> watches() {
    List<Watch> all = new ArrayList<>(size);
    groups.values().forEach(group -> all.addAll(group.watches()));
    return all;
  }

  /** The present groups. Any thread may search them and read their interests. */
  InterestTree<Group> groups() {
    return groups;
  }

  /** The groups that a revision concerns. */
  LinkedHashMap<Group, Span> concernedBy(Revision revision) {
    LinkedHashMap<Group, Span> concerned = new LinkedHashMap<>();
    for (int sub = 0; sub < revision.changes().size(); sub++) {
      Revision.Change change = revision.changes().get(sub);
      for (Group group : groups.containing(change.now().key())) {
        if (group.interest.includes(change.isDeletion())) {
          concerned.merge(group, new Span(sub, sub + 1), Span::through);
        }
      }
    }
    return concerned;
  }

  /** What its present watches want together, for any thread. */
  ChangeReader.Wanted wanted() {
    InterestTree<Group> present = groups;
    return key -> {
      if (!present.anyContaining(key, _ -> true)) {
        return Wish.NOTHING;
      }
      return present.anyContaining(key, group -> group.interest.wantsPrevious())
          ? Wish.CHANGE_AND_PREVIOUS
          : Wish.CHANGE;
    };
  }
}
