/**
 * The services Lock and Election. They follow the recipe of etcd's own clients, so both can share a
 * lock: each candidate puts the key {@code name/lease}, and the key that was created first leads.
 * {@code Candidate} waits for its turn, {@code CleanUp} removes its key if it gives up, and {@code
 * Observation} follows the leader.
 *
 * <p>Imports {@code kv}, {@code call} and the edge. {@code EtcdLocksTest} shows a lock that is
 * handed over.
 */
@NullMarked
package dev.palisade.kv.etcd.lock;

import org.jspecify.annotations.NullMarked;
