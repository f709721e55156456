/**
 * Runs all background work of a node. A {@link dev.palisade.raft.jobs.Job} declares when it runs
 * and what its failure means; {@link dev.palisade.raft.jobs.Jobs} starts, measures and stops it.
 *
 * <p>Imports only the package {@code raft}. Start with {@code JobsTest}; {@code EveryJobTest} lets
 * each job of a node fail.
 */
@NullMarked
package dev.palisade.raft.jobs;

import org.jspecify.annotations.NullMarked;
