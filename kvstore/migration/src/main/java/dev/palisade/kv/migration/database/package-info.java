/**
 * What etcd keeps in the buckets of its database, and the conversion between that and a state.
 *
 * <p>Imports {@code bbolt}, the state and its store, and etcd's users and messages. {@code
 * EtcdImportTest} shows it best.
 */
@NullMarked
package dev.palisade.kv.migration.database;

import org.jspecify.annotations.NullMarked;
