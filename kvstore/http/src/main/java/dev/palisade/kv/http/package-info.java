/**
 * HTTP for the admin port, the metrics port and the etcd port. {@code Http1Connection} reads each
 * {@code Request}, and the port's {@code Routes} give its {@code Page}. A port adds only its own
 * limits and headers.
 *
 * <p>Imports only Netty, and starts no thread. {@code GatewayTest} shows it byte by byte, and
 * {@code AdminPortTest} on a socket.
 */
@NullMarked
package dev.palisade.kv.http;

import org.jspecify.annotations.NullMarked;
