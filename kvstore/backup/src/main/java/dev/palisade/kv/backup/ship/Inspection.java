package dev.palisade.kv.backup.ship;

import dev.palisade.kv.backup.archive.Archive;
import dev.palisade.kv.backup.archive.Base;
import dev.palisade.kv.backup.archive.LogPiece;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Brings the {@link Inventory} in line with listings of the archive. Those show an object that is
 * missing or cut. The name of a piece does not tell its size, so one that another node wrote is
 * read once. It never changes the archive. Not thread-safe.
 */
final class Inspection {
  private static final int BASES_TRIED = 3;

  /** A base, and those of its files that the archive does not have whole. */
  record Found(Base base, Base.Contents contents, List<Base.StoredFile> broken) {}

  private final Archive archive;
  private final Ownership ownership;
  private final Inventory inventory;
  private final Damage damage;
  private final LastSeen lastSeen;
  private final TreeSet<Base> bases =
      new TreeSet<>(Comparator.comparingLong(Base::index).thenComparingLong(Base::hlc));
  private final ArrayDeque<LogPiece> unread = new ArrayDeque<>();
  private final ArrayDeque<String> foreign = new ArrayDeque<>();
  private @Nullable Found newest;
  private long endIndex;

  Inspection(Ownership ownership, Inventory inventory, Damage damage, LastSeen lastSeen) {
    archive = ownership.archive();
    this.ownership = ownership;
    this.inventory = inventory;
    this.damage = damage;
    this.lastSeen = lastSeen;
  }

  /** All that the archive lists. Whoever lets one expire removes it. */
  NavigableSet<Base> bases() {
    return bases;
  }

  /** The newest base that this node has read, even if the archive has lost it since. */
  @Nullable Found newest() {
    return newest;
  }

  /** What a copy of the cluster wrote in the moment before it noticed this one. */
  Queue<String> foreign() {
    return foreign;
  }

  /** The last entry of any object, whoever wrote it. */
  long endIndex() {
    return endIndex;
  }

  boolean hasUnread() {
    return !unread.isEmpty();
  }

  boolean isNewestBaseWhole() {
    return newest != null
        && newest.base.equals(inventory.base())
        && bases.higher(newest.base) == null;
  }

  /** Another node looks after the archive now, or has done so. */
  void forget() {
    bases.clear();
    unread.clear();
    foreign.clear();
    newest = null;
  }

  /** Takes over what a leader has checked, as far as the sizes are still the same. */
  void adopt(Report report) throws IOException {
    List<LogPiece> checked =
        LogPiece.listFrom(archive, report.base().index() + 1, Inventory.MOST_PIECES).stream()
            .filter(
                piece ->
                    piece.last() <= report.restorable().index() && !damage.isSpoiled(piece.name()))
            .toList();
    inventory.restOn(report.base());
    inventory.reachesBackTo(report.restorable().fromHlc());
    if (checked.stream().mapToLong(LogPiece::bytes).sum() == report.logBytes()) {
      checked.forEach(inventory::add);
    }
  }

  /** Returns why the archive is not this node's to continue, or null. */
  @Nullable String run() throws IOException {
    unread.clear();
    foreign.clear();
    listBases();
    if (lastSeen.compare(bases)) {
      inventory.clear();
      damage.forget();
      newest = null;
    }
    Base last = bases.isEmpty() ? null : bases.last();
    noticeAMissingBase();
    Base whole = newestWhole();
    long from = whole != null ? firstToList(whole) : last != null ? last.index() : 0;
    List<LogPiece> expected = inventory.pieces(); // Before the listing: the shipper goes on.
    List<LogPiece> listed = LogPiece.listFrom(archive, from, Inventory.MOST_PIECES);
    LogPiece tail = listed.isEmpty() ? null : listed.getLast();
    endIndex = Math.max(last == null ? 0 : last.index(), tail == null ? 0 : tail.last());
    String objection = ownership.objection(last, tail);
    if (objection != null) {
      return objection;
    }
    foreign.addAll(ownership.foreignMarks(from, endIndex));
    if (whole != null) {
      lastSeen.saw(whole);
      compare(expected, listed, from);
    }
    inventory.restOn(whole);
    return null;
  }

  /** Reads one piece of unknown size; returns false if there is none. */
  boolean readNext() throws IOException {
    LogPiece piece = unread.peekFirst();
    if (piece == null) {
      return false;
    }
    try {
      if (ownership.isOwn(piece).orElse(true)) {
        piece.read(archive);
        inventory.add(piece);
      } else {
        foreign.addLast(piece.name());
      }
    } catch (Archive.DamagedException e) {
      damage.spoil(piece.name());
      damage.lost(piece, String.valueOf(e.getMessage()));
    }
    unread.removeFirst();
    return true;
  }

  /** Null if the object of the base is damaged. */
  @Nullable Found examine(Base base) throws IOException {
    try {
      return damage.isSpoiled(base.name()) ? null : examine(base, base.read(archive));
    } catch (Archive.DamagedException e) {
      return null;
    }
  }

  private Found examine(Base base, Base.Contents contents) throws IOException {
    Set<String> lacking = contents.lackingChunks(archive);
    return new Found(
        base,
        contents,
        contents.files().stream()
            .filter(
                file ->
                    file.chunks().stream()
                        .anyMatch(chunk -> lacking.contains(chunk) || damage.isSpoiled(chunk)))
            .toList());
  }

  /** Lists only the new ones, as long as the one that the inventory rests on is there. */
  private void listBases() throws IOException {
    Base known = inventory.base();
    if (known != null && !bases.isEmpty()) {
      List<Base> recent = Base.listFrom(archive, known.index());
      if (recent.contains(known)) {
        bases.tailSet(known).clear();
        bases.addAll(recent);
        return;
      }
    }
    List<Base> all = Base.list(archive);
    bases.clear();
    bases.addAll(all);
  }

  /** The log that leads to a new base gets a last look. */
  private long firstToList(Base whole) {
    Base known = inventory.base();
    return known != null && whole.index() <= inventory.restorable().index()
        ? Math.min(known.index(), whole.index())
        : whole.index();
  }

  private void noticeAMissingBase() throws IOException {
    Report report = bases.isEmpty() ? Report.read(archive) : null;
    // The report may be older than the first base, if writing the next one has failed.
    Base known = report == null || report.base().index() == 0 ? inventory.base() : report.base();
    if (known != null && known.index() > 0 && bases.ceiling(known) == null) {
      damage.found(known.name() + " is missing");
    }
  }

  private @Nullable Base newestWhole() throws IOException {
    Found before = newest;
    Found first = null;
    Base whole = null;
    for (Base base : bases.descendingSet().stream().limit(BASES_TRIED).toList()) {
      if (!ownership.isOwn(base).orElse(true)) {
        foreign.addLast(base.name());
        bases.remove(base);
        continue;
      }
      Found found = examine(base);
      first = first == null ? found : first;
      if (found != null && found.broken.isEmpty()) {
        whole = base;
        break;
      }
      damage.found(
          found == null
              ? base.name() + " is damaged"
              : "the file %s of %s is not whole"
                  .formatted(found.broken.getFirst().part().name(), base.name()));
    }
    if (before != null && (first == null || first.base.index() < before.base.index())) {

      first = examine(before.base, before.contents);
    }
    newest = first;
    return whole;
  }

  private void compare(List<LogPiece> expected, List<LogPiece> listed, long after) {
    Set<LogPiece> there = new LinkedHashSet<>(listed);
    there.removeIf(piece -> piece.last() <= after || damage.isSpoiled(piece.name()));
    List<LogPiece> lost =
        expected.stream().filter(piece -> piece.last() > after && !there.contains(piece)).toList();
    inventory.remove(lost);
    lost.forEach(piece -> damage.lost(piece, piece.name() + " is missing or not whole"));
    inventory.pieces().forEach(there::remove);
    unread.addAll(there);
  }
}
