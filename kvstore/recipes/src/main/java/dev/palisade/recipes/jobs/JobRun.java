package dev.palisade.recipes.jobs;

import dev.palisade.client.FenceToken;
import dev.palisade.client.TxnStep;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** One attempt at one due time of a job. Thread-safe. */
public final class JobRun {
  private final Instant due;
  private final int attempt;
  private final FenceToken token;
  private final List<TxnStep> steps = new ArrayList<>();
  private boolean isOver;

  JobRun(Instant due, int attempt, FenceToken token) {
    this.due = due;
    this.attempt = attempt;
    this.token = token;
  }

  /** The time of the schedule. It is the same for each attempt, so it can identify the work. */
  public Instant due() {
    return due;
  }

  /** 1, unless an earlier attempt at this time was cut short. */
  public int attempt() {
    return attempt;
  }

  /** For writes that cannot wait for the record, and for guards in other systems. */
  public FenceToken token() {
    return token;
  }

  /** Sets a key when the handler has returned, in the same transaction as the record. */
  public void put(String key, String value) {
    write(TxnStep.put(key, value));
  }

  /**
   * As {@link #put}, for any steps.
   *
   * @throws IllegalStateException if the handler has returned
   */
  public synchronized void write(TxnStep... more) {
    if (isOver) {
      throw new IllegalStateException(
          "the run of " + due + " is over; add its writes before the handler returns");
    }
    steps.addAll(List.of(more));
  }

  synchronized TxnStep[] end() {
    isOver = true;
    return steps.toArray(TxnStep[]::new);
  }
}
