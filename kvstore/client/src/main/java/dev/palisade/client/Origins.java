package dev.palisade.client;

import com.google.protobuf.ByteString;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Which cluster a plain number comes from. A {@link FenceToken} or a {@link Lease} knows that
 * itself, but a revision is a {@code long}, and so are the id of a lease and a token that a program
 * has taken apart. Thread-safe.
 *
 * <p>A token or a lease comes from the cluster that last granted it to this client. A revision
 * comes from the current cluster, unless an earlier one can have shown it and the current one has
 * not. Example: cluster A shows revisions up to 90, then B answers. A comparison of key {@code k}
 * with revision 7 names A, and B refuses it, until B itself has shown {@code k} at revision 7.
 * Revision 91 names B.
 */
final class Origins {
  /** The identity of a cluster that has none, and the origin of a number that is not known. */
  static final long UNKNOWN = 0;

  static final int MOST_GRANTS = 4_096;
  static final int MOST_REVISIONS = 65_536;

  private enum Kind {
    TOKEN,
    LEASE,
    REVISION,
    REVISION_OF_KEY
  }

  /** Names can be long, so only their hash is kept. */
  private record Item(Kind kind, int nameHash, long number) {}

  private final Map<Item, Long> grants = new LinkedHashMap<>();

  /** Revisions that an earlier cluster can have shown too, and who showed each last. */
  private final Map<Item, Long> revisions = new LinkedHashMap<>();

  private long current = UNKNOWN;
  private long highest;
  private long former = UNKNOWN;

  /** The highest revision that any cluster before the current one has shown. */
  private long highestOfFormer;

  /** The identity of the cluster that answered last. */
  synchronized long current() {
    return current;
  }

  /** A node of this cluster answered. One that knows no identity may only lag. */
  synchronized void heardFrom(long cluster) {
    if (cluster != UNKNOWN) {
      heardFromLeader(cluster);
    }
  }

  /** The leader of this cluster answered; if it knows no identity, its cluster has none yet. */
  synchronized void heardFromLeader(long cluster) {
    if (cluster == current) {
      return;
    }
    if (current == UNKNOWN) {
      grants.replaceAll((grant, origin) -> origin == UNKNOWN ? cluster : origin);
      revisions.replaceAll((revision, origin) -> origin == UNKNOWN ? cluster : origin);
    } else {
      former = current;
      highestOfFormer = Math.max(highestOfFormer, highest);
      highest = 0;
    }
    current = cluster;
  }

  synchronized void grantedToken(String fence, long token) {
    remember(grants, new Item(Kind.TOKEN, fence.hashCode(), token), MOST_GRANTS);
  }

  synchronized void grantedLease(long lease) {
    remember(grants, new Item(Kind.LEASE, 0, lease), MOST_GRANTS);
  }

  /** The current cluster showed this revision. */
  synchronized void showed(long revision) {
    highest = Math.max(highest, revision);
    if (isAmbiguous(revision)) {
      remember(revisions, new Item(Kind.REVISION, 0, revision), MOST_REVISIONS);
    }
  }

  /** The current cluster showed that this revision created or changed the key. */
  synchronized void showed(ByteString key, long revision) {
    showed(revision);
    if (isAmbiguous(revision)) {
      remember(revisions, new Item(Kind.REVISION_OF_KEY, key.hashCode(), revision), MOST_REVISIONS);
    }
  }

  /** Whether another cluster has answered before the current one. */
  synchronized boolean hasChanged() {
    return former != UNKNOWN;
  }

  /** A token that was not granted to this client may be one of an external fence. */
  synchronized long ofToken(String fence, long token) {
    return grants.getOrDefault(new Item(Kind.TOKEN, fence.hashCode(), token), UNKNOWN);
  }

  synchronized long ofLease(long lease) {
    return grants.getOrDefault(new Item(Kind.LEASE, 0, lease), current);
  }

  synchronized long ofRevision(long revision) {
    return of(new Item(Kind.REVISION, 0, revision));
  }

  synchronized long ofRevision(ByteString key, long revision) {
    return of(new Item(Kind.REVISION_OF_KEY, key.hashCode(), revision));
  }

  /** Of the first revision of a watch, or a bound: one that was shown, or the one after it. */
  synchronized long ofBound(long revision) {
    long ofLast = ofRevision(revision - 1);
    return ofLast == current || !isAmbiguous(revision) ? ofLast : ofRevision(revision);
  }

  private long of(Item revision) {
    return isAmbiguous(revision.number) ? revisions.getOrDefault(revision, former) : current;
  }

  private boolean isAmbiguous(long revision) {
    return revision > 0 && revision <= highestOfFormer;
  }

  /** Forgets the oldest item if there are too many. */
  private void remember(Map<Item, Long> items, Item item, int most) {
    items.remove(item);
    items.put(item, current);
    if (items.size() > most) {
      items.remove(items.keySet().iterator().next());
    }
  }
}
