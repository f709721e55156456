/**
 * The file format of bbolt, the B+ tree in which etcd keeps its data.
 *
 * <p>Imports nothing of this project. {@code BoltFileTest} shows it best.
 */
@NullMarked
package dev.palisade.kv.migration.bbolt;

import org.jspecify.annotations.NullMarked;
