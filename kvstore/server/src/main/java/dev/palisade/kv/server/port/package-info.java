/**
 * The port for clients: connections, TLS, logins, and the guards that end a call which is
 * unreadable, not allowed or too large before a service sees it. Start with {@code ClientPort}.
 *
 * <p>Imports {@code config}, the edge, and the long messages of etcd's API, which both ports send.
 * {@code AccessGuardTest} and {@code HostileClientsTest} show it.
 */
@NullMarked
package dev.palisade.kv.server.port;

import org.jspecify.annotations.NullMarked;
