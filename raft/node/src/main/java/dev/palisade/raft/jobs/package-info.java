/**
 * The threads of a node.
 *
 * <p>Imports only the package {@code raft}. Start with {@code ActorThreadTest}.
 */
@NullMarked
package dev.palisade.raft.jobs;

import org.jspecify.annotations.NullMarked;
