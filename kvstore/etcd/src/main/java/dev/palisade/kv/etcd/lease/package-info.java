/**
 * etcd's service Lease, on the native leases. Times are whole seconds there, and a renewal with a
 * time to live of 0 tells a client that its lease is gone.
 *
 * <p>Imports {@code call} and the limits of the state. {@code EtcdLeasesTest} shows the calls.
 */
@NullMarked
package dev.palisade.kv.etcd.lease;

import org.jspecify.annotations.NullMarked;
