/**
 * Runs each due time of a job on one of several workers; begin with {@link
 * dev.palisade.recipes.jobs.Jobs}.
 *
 * <p>Imports the client's public API and cron-utils. {@code ScheduleTest} shows when a job is due,
 * and {@code JobsIT} how it runs.
 */
@NullMarked
package dev.palisade.recipes.jobs;

import org.jspecify.annotations.NullMarked;
