/**
 * What all services of etcd's API share: the node that they run on, the caller, the way of an
 * operation through the edge, long messages, the keys that stand for fences, and etcd's errors.
 *
 * <p>Imports the edge. Pure: time and timers come from the port {@code Scheduler}. {@code
 * EtcdErrorsTest} shows what clients are told.
 */
@NullMarked
package dev.palisade.kv.etcd.call;

import org.jspecify.annotations.NullMarked;
