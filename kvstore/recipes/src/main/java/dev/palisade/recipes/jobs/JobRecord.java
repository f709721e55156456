package dev.palisade.recipes.jobs;

import com.google.gson.annotations.SerializedName;
import java.time.Instant;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What became of a due time.
 *
 * @param worker who ran or skipped it
 * @param attempt the one that ended; 0 if it was skipped
 * @param error what the handler threw, or why the store refused its writes; only if it failed
 * @param before only if it was skipped: so were all later due times before this one
 */
public record JobRecord(
    Instant due,
    Outcome outcome,
    String worker,
    Instant started,
    Instant ended,
    int attempt,
    @Nullable String error,
    @Nullable Instant before) {
  /** How it ended. */
  public enum Outcome {
    /** The handler returned, and its writes were applied. */
    @SerializedName("done")
    DONE,
    /** None of its writes was applied, and it does not run again. */
    @SerializedName("failed")
    FAILED,
    /** It was too late to run. */
    @SerializedName("skipped")
    SKIPPED
  }

  /** Refuses a record that is not whole. */
  public JobRecord {
    Objects.requireNonNull(due, "due");
    Objects.requireNonNull(outcome, "outcome");
  }
}
