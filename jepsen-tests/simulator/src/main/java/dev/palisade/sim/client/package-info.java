/**
 * The clients of a run: the production engine of the client, its streams to the server's edge of
 * each node, a simulated user, and the reports to the oracles.
 *
 * <p>Imports the world, the oracles, the key-value state, the wire contract, the client's engine,
 * locks and elections, and the server's edge. Start reading at {@code CleanSeedsTest}.
 */
@NullMarked
package dev.palisade.sim.client;

import org.jspecify.annotations.NullMarked;
