/**
 * What a node knows about itself: its figures, recent events, canary and debug report. The admin
 * port, the console and the services for operators show it.
 *
 * <p>Imports {@code port}, {@code config}, the edge and the replica. {@code CanaryTest} and {@code
 * AnomalyWatchTest} show it.
 */
@NullMarked
package dev.palisade.kv.server.observe;

import org.jspecify.annotations.NullMarked;
