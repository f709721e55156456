/**
 * Decides how a node that knows only addresses gets its ids: it founds a cluster with its peers,
 * joins theirs, or is refused.
 *
 * <p>Imports only the vocabulary. {@code NewcomerTest} shows it.
 */
@NullMarked
package dev.palisade.raft.replica.bootstrap;

import org.jspecify.annotations.NullMarked;
