/**
 * The Java client: {@link dev.palisade.client.PalisadeClient}, its arguments and its results.
 *
 * <p>For Java 17 and later. Imports the wire contract and gRPC, and nothing of the server. {@code
 * ClientExample} shows how to use it, {@code OutcomesTest} how calls end.
 */
@NullMarked
package dev.palisade.client;

import org.jspecify.annotations.NullMarked;
