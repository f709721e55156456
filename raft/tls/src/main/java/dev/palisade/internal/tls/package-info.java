/**
 * TLS for every connection of Palisade, on both sides: between nodes, and between clients and
 * nodes. A program has files with its certificate, its key and the certificates of the authorities
 * that it trusts. It reads them again when one changes.
 *
 * <p>Imports gRPC and Netty, and nothing else of this project. Runs in the Java client too, so it
 * needs only Java 17. {@code TlsTest} shows it best.
 */
@NullMarked
package dev.palisade.internal.tls;

import org.jspecify.annotations.NullMarked;
