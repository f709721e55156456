/**
 * Copies the data of a running etcd over its client API.
 *
 * <p>Imports {@code database}, backup files, the state and its store, and etcd's stubs. {@code
 * EtcdPagesTest} shows how it reads keys, and {@code EtcdSourceIT} runs it against etcd.
 */
@NullMarked
package dev.palisade.kv.migration.live;

import org.jspecify.annotations.NullMarked;
