/**
 * What the client and the server share beside the messages; no program may rely on it. Imports only
 * the messages. {@code OlderNodesTest} shows it.
 */
@NullMarked
package dev.palisade.proto.internal;

import org.jspecify.annotations.NullMarked;
