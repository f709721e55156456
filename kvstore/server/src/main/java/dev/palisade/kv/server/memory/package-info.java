/**
 * How a node shares out its memory. The launcher sets the limits of the JVM, {@code ProcessMemory}
 * reads them, and {@code MemoryPlan} derives every {@code Budget} and adds up each {@code HeapUse}.
 *
 * <p>Imports no other package of the server. {@code ServerMemoryTest} shows it.
 */
@NullMarked
package dev.palisade.kv.server.memory;

import org.jspecify.annotations.NullMarked;
