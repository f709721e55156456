package dev.palisade.checker.internal.causal;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * The logical time of an event. Immutable.
 *
 * @param lamport higher than that of every event that happened before (Lamport 1978)
 * @param vector for each process, how many of its events happened before this one or are this one
 *     (Fidge 1988, Mattern 1989)
 */
public record Stamp(long lamport, List<Long> vector) {
  public Stamp {
    vector = List.copyOf(vector);
  }

  /** The time before the first event of this many processes. */
  public static Stamp zero(int processes) {
    return new Stamp(0, Collections.nCopies(processes, 0L));
  }

  /** The time of the next event of a process, counted from 0. */
  public Stamp next(int process) {
    List<Long> later = new ArrayList<>(vector);
    later.set(process, later.get(process) + 1);
    return new Stamp(lamport + 1, later);
  }

  /** What a process knows after it has received a message with the other stamp. */
  public Stamp merge(Stamp other) {
    List<Long> both = new ArrayList<>(vector);
    for (int i = 0; i < both.size(); i++) {
      both.set(i, Math.max(both.get(i), other.vector.get(i)));
    }
    return new Stamp(Math.max(lamport, other.lamport), both);
  }

  /** Whether this event can have caused the other. If neither can, they are concurrent. */
  public boolean happenedBefore(Stamp other) {
    for (int i = 0; i < vector.size(); i++) {
      if (vector.get(i) > other.vector.get(i)) {
        return false;
      }
    }
    return !vector.equals(other.vector);
  }

  /** For example {@code L7 [3, 0, 5]}. */
  @Override
  public String toString() {
    return "L" + lamport + " " + vector;
  }
}
