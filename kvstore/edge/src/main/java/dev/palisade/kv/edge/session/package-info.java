/**
 * The life of sessions at the leader: a {@code KeepAlive} is a sign of life, {@code SessionExpiry}
 * finds the silent ones, and {@code KeptAnswers} frees the answers of idle ones.
 *
 * <p>Imports {@code call}, {@code node} and {@code wire}. {@code SessionExpiryTest} shows how a
 * session ends.
 */
@NullMarked
package dev.palisade.kv.edge.session;

import org.jspecify.annotations.NullMarked;
