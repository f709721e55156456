/**
 * Real programs of earlier releases work with today's: their nodes in one cluster with today's
 * nodes, their clients with today's server, and their servers with today's client. Today's client
 * also works with the older libraries that releases of Spring Boot choose.
 *
 * <p>Shown best by {@code RollingUpgradeIT}.
 */
@NullMarked
package dev.palisade.compatibility.upgrade;

import org.jspecify.annotations.NullMarked;
