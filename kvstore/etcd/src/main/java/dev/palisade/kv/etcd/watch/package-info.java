/**
 * The service Watch. Each stream of a client is one stream of the edge's watches, which keep the
 * order, the rights and the limits. This package gives them etcd's ids and messages.
 *
 * <p>Imports {@code kv}, {@code call} and the edge. {@code EtcdWatchesTest} shows what a client
 * sees.
 */
@NullMarked
package dev.palisade.kv.etcd.watch;

import org.jspecify.annotations.NullMarked;
