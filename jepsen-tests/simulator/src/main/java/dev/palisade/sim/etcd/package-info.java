/**
 * Clients of etcd's API, which call the production services of any node, and a native client on the
 * same keys and fences. {@code Workload} starts them, and {@code Rpc} replaces gRPC's transport.
 *
 * <p>Imports the world, the oracles and the native clients. Start reading at {@code
 * EtcdClientsTest}.
 */
@NullMarked
package dev.palisade.sim.etcd;

import org.jspecify.annotations.NullMarked;
