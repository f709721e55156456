/**
 * The port for clients: connections, TLS, logins, and the guards that end a call which is
 * unreadable, not allowed or too large before a service sees it. Start with {@code ClientPort}.
 *
 * <p>Imports {@code config} and the edge. {@code AccessGuardTest} and {@code HostileClientsTest}
 * show it.
 */
@NullMarked
package dev.palisade.kv.server.port;

import org.jspecify.annotations.NullMarked;
