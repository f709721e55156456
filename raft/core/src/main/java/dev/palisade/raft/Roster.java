package dev.palisade.raft;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The nodes that are known to have run, each with the id of the data folder that it ran on. A node
 * draws that id at random when it starts on an empty folder. The first record of a node stays.
 *
 * @param folders by node; at most {@link #MOST_NODES}
 */
public record Roster(SortedMap<NodeId, Long> folders) {
  /** No node has run. */
  public static final Roster EMPTY = new Roster(Collections.emptySortedMap());

  /** Room for all members, and for many former ones. */
  public static final int MOST_NODES = 256;

  /**
   * The folder of a node of which only the log shows that it has run. On disk and on the wire:
   * never renumber.
   */
  public static final long UNKNOWN_FOLDER = 0;

  /**
   * The id of every folder whose log is older than its roster: 0.1.0 or a restore wrote it, or its
   * roster was lost. On disk and on the wire: never renumber.
   */
  public static final long OLDER_FOLDER = 1;

  public Roster {
    if (folders.size() > MOST_NODES) {
      throw new IllegalArgumentException(
          "a roster of %d nodes exceeds %d".formatted(folders.size(), MOST_NODES));
    }
    folders = Collections.unmodifiableSortedMap(new TreeMap<>(folders));
  }

  /** The id of a new folder: neither of the two reserved ones. */
  public static long folderId(long random) {
    return random | 2;
  }

  /** Whether this node has run. */
  public boolean has(NodeId node) {
    return folders.containsKey(node);
  }

  /** Whether this node has certainly run on another folder than the one that it names now. */
  public boolean contradicts(NodeId node, long folder) {
    long recorded = folders.getOrDefault(node, UNKNOWN_FOLDER);
    return recorded != folder
        && recorded != UNKNOWN_FOLDER
        && folder != UNKNOWN_FOLDER
        && folder != OLDER_FOLDER;
  }

  /**
   * This roster with a record of the node, unless it knows the node's folder already. In a full
   * roster the record replaces that of a node that is not a member.
   */
  public Roster with(NodeId node, long folder, Membership membership) {
    Long recorded = folders.get(node);
    if (recorded != null && (recorded != UNKNOWN_FOLDER || folder == UNKNOWN_FOLDER)) {
      return this;
    }
    TreeMap<NodeId, Long> next = new TreeMap<>(folders);
    if (recorded == null && next.size() == MOST_NODES) {
      next.remove(
          next.keySet().stream()
              .filter(each -> !membership.isMember(each))
              .findFirst()
              .orElse(next.firstKey()));
    }
    next.put(node, folder);
    return new Roster(next);
  }
}
