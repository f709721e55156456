/**
 * etcd's API as JSON over HTTP. A request becomes a call of the same gRPC service, behind the same
 * guards, so the gateway has no rules of its own for data or rights. Start with {@code Gateway}.
 *
 * <p>Imports {@code call} and {@code kv.http}. {@code GatewayTest} shows it byte by byte, and
 * {@code EtcdPortTest} on a node.
 */
@NullMarked
package dev.palisade.kv.etcd.gateway;

import org.jspecify.annotations.NullMarked;
