/**
 * Clusters of real processes on this machine: their folder, their ports, their certificates, and
 * the command lines of their nodes.
 *
 * <p>Imports {@code processes}, which starts and ends them, {@code tls.issue}, and the durable
 * files of {@code kv.rocks}. {@code ClusterFileTest} shows best what is recorded.
 */
@NullMarked
package dev.palisade.cli.local;

import org.jspecify.annotations.NullMarked;
