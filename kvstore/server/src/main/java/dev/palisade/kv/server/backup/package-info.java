/**
 * Runs the continuous backup and its rehearsals in a node.
 *
 * <p>Imports {@code kv.backup}, which makes all decisions, and the replica with its state. {@code
 * ContinuousBackupIT} shows it.
 */
@NullMarked
package dev.palisade.kv.server.backup;

import org.jspecify.annotations.NullMarked;
