package dev.palisade.kv.state.lock;

import dev.palisade.kv.state.command.LockShare;
import dev.palisade.raft.Invariant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The places of one lock. Not thread-safe.
 *
 * <p>L1: waiters are in the order of their tickets. L2: all holders have the same mode, and an
 * exclusive one is alone.
 */
final class Lock {
  final String name;

  /** All places, by ticket. */
  private final TreeMap<Long, Place> places = new TreeMap<>();

  /** By token. */
  private final TreeMap<Long, Place> holders = new TreeMap<>();

  private final ArrayList<Place> waiters = new ArrayList<>(0);
  private long takenPermits;

  Lock(String name) {
    this.name = name;
  }

  boolean isEmpty() {
    return places.isEmpty();
  }

  /** In the order of their tokens. */
  Collection<Place> holders() {
    return Collections.unmodifiableCollection(holders.values());
  }

  /** The holder with the highest token; there must be one. */
  Place newestHolder() {
    return holders.lastEntry().getValue();
  }

  List<Place> waiters() {
    return Collections.unmodifiableList(waiters);
  }

  /** Whether a place with this share can join the holders; there must be some. */
  boolean hasRoomFor(LockShare share) {
    return share.fitsBeside(holders.firstEntry().getValue().share().mode(), takenPermits);
  }

  @Nullable Place find(long ticket) {
    return places.get(ticket);
  }

  /** The holder with this token, or null. */
  @Nullable Place holding(long token) {
    return holders.get(token);
  }

  /** 1 for the first that waits, and so on; 0 if the place does not wait. */
  long positionOf(long ticket) {
    return 1 + Math.max(-1, search(ticket));
  }

  /** Up to this many places with higher tickets than this one, by ticket. */
  List<Place> after(long ticket, int limit) {
    return places.tailMap(ticket, false).values().stream().limit(limit).toList();
  }

  /** Checks L1 and L2 for a place that is about to be added. */
  void requireOrder(Place place) {
    if (!place.isHeld() && !waiters.isEmpty()) {
      Invariant.check(
          waiters.getLast().ticket() < place.ticket(),
          "L1: ticket %d comes before ticket %d",
          waiters.getLast().ticket(),
          place.ticket());
    }
    if (place.isHeld() && !holders.isEmpty()) {
      Place last = holders.lastEntry().getValue();
      Invariant.check(
          place.share().mode() == last.share().mode(),
          "L2: the holders with tickets %d and %d have the same mode",
          last.ticket(),
          place.ticket());
      Invariant.check(
          place.share().mode() != LockShare.Mode.EXCLUSIVE,
          "L2: the holder with ticket %d is not exclusive when ticket %d joins",
          last.ticket(),
          place.ticket());
    }
  }

  /** Adds a place; one that waits has a higher ticket than all others that wait. */
  void add(Place place) {
    places.put(place.ticket(), place);
    if (place.isHeld()) {
      holders.put(place.token(), place);
      takenPermits += place.share().permits();
    } else {
      waiters.add(place);
    }
  }

  void remove(Place place) {
    places.remove(place.ticket());
    if (place.isHeld()) {
      holders.remove(place.token());
      takenPermits -= place.share().permits();
    } else {
      waiters.remove(search(place.ticket()));
    }
  }

  /** Replaces a place with a changed copy. */
  void replace(Place place) {
    places.put(place.ticket(), place);
    if (place.isHeld()) {
      holders.put(place.token(), place);
    } else {
      waiters.set(search(place.ticket()), place);
    }
  }

  /** The index of the waiter with this ticket; negative for none. */
  private int search(long ticket) {
    int from = 0;
    int toExclusive = waiters.size();
    while (from < toExclusive) {
      int middle = (from + toExclusive) >>> 1;
      long found = waiters.get(middle).ticket();
      if (found == ticket) {
        return middle;
      }
      from = found < ticket ? middle + 1 : from;
      toExclusive = found < ticket ? toExclusive : middle;
    }
    return -1;
  }
}
