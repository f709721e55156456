/**
 * What decides when nodes take over the folders of a stopped etcd cluster: whose log counts, and
 * what its last entries did. Pure.
 *
 * <p>Imports etcd's API and the state machine. {@code TakeoverRulesTest} simulates the choice, and
 * {@code LogReplayTest} shows the entries.
 */
@NullMarked
package dev.palisade.kv.migration.rules;

import org.jspecify.annotations.NullMarked;
