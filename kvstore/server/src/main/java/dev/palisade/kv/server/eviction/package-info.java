/**
 * What follows an eviction: the operator's command that stops the evicted node, and a spare that
 * takes its place.
 *
 * <p>Imports {@code config}, and the policies in {@code dev.palisade.raft.replica.health}, which
 * decide. {@code EvictionHookTest} shows it.
 */
@NullMarked
package dev.palisade.kv.server.eviction;

import org.jspecify.annotations.NullMarked;
