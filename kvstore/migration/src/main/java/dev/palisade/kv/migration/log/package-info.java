/**
 * Reads the log of a stopped member of etcd 3.4 to 3.6, and the members that it records. It never
 * writes.
 *
 * <p>Imports only etcd's messages. {@code EtcdLogTest} shows torn and damaged logs.
 */
@NullMarked
package dev.palisade.kv.migration.log;

import org.jspecify.annotations.NullMarked;
