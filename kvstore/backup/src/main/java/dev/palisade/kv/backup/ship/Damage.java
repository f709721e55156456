package dev.palisade.kv.backup.ship;

import dev.palisade.kv.backup.archive.LogPiece;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicLong;

/** What is wrong with the objects of the newest moment, until it is repaired. */
final class Damage {
  private static final int MOST_SPOILED = 1_000;

  /** Reading them failed, which no listing shows. The oldest finding first. */
  private final LinkedHashSet<String> spoiled = new LinkedHashSet<>();

  private final ArrayDeque<LogPiece> lostPieces = new ArrayDeque<>();
  private volatile String first = "";
  private final AtomicLong repairs = new AtomicLong();

  void found(String what) {
    if (first.isEmpty()) {
      first = what;
    }
  }

  void lost(LogPiece piece, String what) {
    found(what);
    if (lostPieces.size() < Inventory.MOST_PIECES) {
      lostPieces.addLast(piece);
    }
  }

  /** The pieces to send again; whoever has dealt with one removes it. */
  Queue<LogPiece> lostPieces() {
    return lostPieces;
  }

  void spoil(String object) {
    if (spoiled.add(object) && spoiled.size() > MOST_SPOILED) {
      spoiled.removeFirst();
    }
  }

  /** The object was written again, or was read without a fault. */
  void unspoil(String object) {
    spoiled.remove(object);
  }

  boolean isSpoiled(String object) {
    return spoiled.contains(object);
  }

  List<String> spoiled() {
    return List.copyOf(spoiled);
  }

  boolean exists() {
    return !first.isEmpty();
  }

  void repaired() {
    if (exists()) {
      repairs.incrementAndGet();
    }
    forget();
  }

  void forget() {
    first = "";
    lostPieces.clear();
  }

  /** Any thread. */
  Optional<String> warning() {
    return Optional.of(first)
        .filter(what -> !what.isEmpty())
        .map(what -> "the archive is damaged until the leader has repaired it: " + what);
  }

  /** Any thread. */
  long repairs() {
    return repairs.get();
  }
}
