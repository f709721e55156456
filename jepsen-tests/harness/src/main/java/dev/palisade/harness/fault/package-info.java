/**
 * Faults: what is done to a cluster while clients work, when, and how it is undone. Every fault is
 * undone, even if the run is interrupted.
 *
 * <p>Imports {@code client}, {@code cluster}, {@code net} and {@code verdict}, and Netty's TLS for
 * a crowd of clients. {@code ScheduleTest} and {@code NemesisTest} show it best.
 */
@NullMarked
package dev.palisade.harness.fault;

import org.jspecify.annotations.NullMarked;
