/**
 * Creates a certificate authority, and issues certificates for nodes and clients.
 *
 * <p>The JDK can sign a certificate but offers no way to write one. Bouncy Castle does, but adds 10
 * MB; {@code Der} writes the few forms that are needed here. The JDK parses and checks every
 * certificate right after it was written.
 *
 * <p>Imports {@code dev.palisade.internal.tls}. {@code CertificateFolderTest} shows it best.
 */
@NullMarked
package dev.palisade.internal.tls.issue;

import org.jspecify.annotations.NullMarked;
