package dev.palisade.recipes.jobs;

import dev.palisade.recipes.internal.StoredForm;
import java.time.Instant;

/** The names of a job's keys and its lock. They are in the store: never change one. */
record JobKeys(String name) {
  JobKeys {
    StoredForm.checkName("job", name);
  }

  String lock() {
    return "jobs/" + name;
  }

  String state() {
    return lock() + "/state";
  }

  String records() {
    return lock() + "/runs/";
  }

  /** Due times are whole seconds, so these keys sort by time. */
  String record(Instant due) {
    return records() + due;
  }

  String subject() {
    return "job '" + name + "'";
  }
}
