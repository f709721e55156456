/**
 * Clients that use etcd's public API through the JSON gateway, and the two systems that they test:
 * Debian's etcd, which shows that the harness is not tied to Palisade, and Palisade's etcd port.
 *
 * <p>Imports {@code cluster}, {@code client}, {@code palisade}, {@code etcd.grpc}, the JDK's HTTP
 * client and, to protect keys, Palisade's Java client. {@code EtcdSystemTest} shows it best.
 */
@NullMarked
package dev.palisade.harness.internal.etcd;

import org.jspecify.annotations.NullMarked;
