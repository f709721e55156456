/**
 * Requests of HTTP and their answers.
 *
 * <p>Imports only Netty. {@code AdminPortTest} shows it on a port.
 */
@NullMarked
package dev.palisade.kv.http;

import org.jspecify.annotations.NullMarked;
