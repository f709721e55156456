/**
 * The decisions of the client: which calls are sent together, to which node, with which sequence,
 * what is sent again, and how each call ends. Internal to the client; it may change at any time.
 *
 * <p>It is pure: time, randomness and connections come through {@link
 * dev.palisade.client.internal.engine.Timers}, {@link java.util.random.RandomGenerator} and {@link
 * dev.palisade.client.internal.engine.Streams}, so the simulator runs the client that ships. Only
 * one thread may use it.
 *
 * <p>Imports nothing of this project but the wire contract. Start reading at {@code
 * ClientEngineTest}.
 */
@NullMarked
package dev.palisade.client.internal.engine;

import org.jspecify.annotations.NullMarked;
