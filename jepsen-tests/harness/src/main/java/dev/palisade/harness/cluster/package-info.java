/**
 * Real nodes as processes on this machine: started, stopped, paused, killed and observed. None is
 * left when the run ends, however it ends.
 *
 * <p>{@code ClientTls} imports Palisade's TLS and its client. The rest imports {@code net}, through
 * which nodes reach each other, {@code processes}, and the checker's JSON. Knows no particular
 * database: implement {@code SystemUnderTest} to test another one. {@code ClusterTest} shows it
 * best.
 */
@NullMarked
package dev.palisade.harness.cluster;

import org.jspecify.annotations.NullMarked;
