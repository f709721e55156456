/**
 * Nodes that found and join a cluster from addresses alone, with crashes, lost messages, wiped
 * disks, and names that lead to other nodes.
 *
 * <p>Imports the bootstrap, and the world's scheduler. {@code CleanSeedsTest} runs it.
 */
@NullMarked
package dev.palisade.sim.founding;

import org.jspecify.annotations.NullMarked;
