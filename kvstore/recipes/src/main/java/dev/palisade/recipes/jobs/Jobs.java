package dev.palisade.recipes.jobs;

import dev.palisade.client.KeyRange;
import dev.palisade.client.KeyValue;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.RangeQuery;
import dev.palisade.recipes.internal.StoredForm;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Runs each due time of a job on one of several workers, and records it once. */
public final class Jobs {
  private Jobs() {}

  /**
   * Makes this process a worker of a job. It returns at once, also in an outage. A new job is first
   * due after its first worker has reached the store.
   *
   * @param name 1 to 200 bytes without a slash
   */
  public static ScheduledJob schedule(
      PalisadeClient client, String name, JobOptions options, JobHandler handler) {
    Objects.requireNonNull(handler, "handler");
    return new ScheduledJob(client, new JobKeys(name), options, handler).start();
  }

  /** The records that the store still has of a job, the oldest first. */
  public static List<JobRecord> history(PalisadeClient client, String name) {
    List<JobRecord> records = new ArrayList<>();
    KeyRange range = KeyRange.prefix(new JobKeys(name).records());
    for (KeyValue pair : client.rangePages(RangeQuery.over(range))) {
      records.add(StoredForm.read(pair, JobRecord.class));
    }
    return records;
  }
}
