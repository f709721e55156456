package dev.palisade.kv.edge.watch;

import dev.palisade.kv.edge.watch.WatchIndex.Group;
import dev.palisade.kv.state.ChangeReader.StoredRevision;
import dev.palisade.kv.state.keys.ChangeRow;
import dev.palisade.kv.state.keys.Revision;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;

/** Finds the groups of watches that a wide revision concerns, and the extent of each. */
final class RevisionSurvey extends RevisionScan {
  private final InterestTree<Group> groups;
  private final List<EventEncoding> encodings;
  private final LinkedHashMap<Group, Extent> extents = new LinkedHashMap<>();
  private int sub;

  /**
   * Will survey for the present watches of the index.
   *
   * @param encodings without any, it reads only keys, and the extents stay empty
   */
  RevisionSurvey(long revision, WatchIndex index, List<EventEncoding> encodings, WatchSizes sizes) {
    super(revision, sizes);
    this.groups = index.groups();
    this.encodings = encodings;
  }

  @Override
  boolean hasNext(StoredRevision stored) {
    return sub < stored.size();
  }

  @Override
  long next(StoredRevision stored) {
    ChangeRow.Change change = stored.peek(sub);
    List<Extent> concerned = new ArrayList<>();
    boolean withPrevious = false;
    for (Group group : groups.containing(change.key())) {
      if (group.interest.includes(change.isTombstone())) {
        concerned.add(
            extents.computeIfAbsent(group, _ -> new Extent(group.interest, sub, encodings)));
        withPrevious |= concerned.getLast().wantsNextPrevious();
      }
    }
    long bytes = 0;
    if (!concerned.isEmpty() && !encodings.isEmpty()) {
      Revision.Change read = stored.read(sub, withPrevious);
      concerned.forEach(extent -> extent.add(sub, read));
      bytes = read.bytes();
    }
    sub++;
    return bytes * concerned.size();
  }

  /** Of the groups that it concerns, in the order of their first changes. */
  LinkedHashMap<Group, Extent> extents() {
    return extents;
  }
}
