/**
 * etcd's services Cluster and Maintenance: the members, and the state of one node. The port has
 * checked the caller's rights before a call gets here. What has no counterpart is refused with the
 * command that does the job.
 *
 * <p>Imports {@code call} and the replica. {@code EtcdMembersTest} shows it.
 */
@NullMarked
package dev.palisade.kv.etcd.cluster;

import org.jspecify.annotations.NullMarked;
