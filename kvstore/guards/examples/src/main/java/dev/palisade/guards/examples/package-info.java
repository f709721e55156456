/**
 * A program for each guard and adapter: two workers use a lock one after the other, and the late
 * write of the first one is refused. docs/build/guards.md says how to run them.
 *
 * <p>Imports the client, the guards, and what they adapt to. {@code GuardsIT} runs each of them.
 */
@NullMarked
package dev.palisade.guards.examples;

import org.jspecify.annotations.NullMarked;
