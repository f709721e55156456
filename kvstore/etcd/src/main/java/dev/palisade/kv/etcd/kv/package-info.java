/**
 * etcd's service KV. {@link dev.palisade.kv.etcd.kv.KvRequests} checks a request as etcd does,
 * turns it into native operations, and turns their results into etcd's answer. Keys that stand for
 * fences become the operations of fences, and a long answer is read in pieces from one view.
 *
 * <p>Imports {@code call} and the limits of the state. {@code EtcdKvTest} shows the calls, and
 * {@code EtcdFencesTest} the fences.
 */
@NullMarked
package dev.palisade.kv.etcd.kv;

import org.jspecify.annotations.NullMarked;
