/**
 * What an operator sees of a node over HTTP: metrics for Prometheus, and whether the node is alive
 * and ready. It only observes. {@link dev.palisade.kv.admin.AdminPort} is the listener, {@link
 * dev.palisade.kv.admin.Health} decides, and {@link dev.palisade.kv.admin.Metrics} translates the
 * figures of the other packages.
 *
 * <p>To count a new event, add a {@code CountedEvent}, and call {@code EventCounts.add} where it
 * happens. To show a figure that the node has, add one call to the class of its subject, such as
 * {@code StateMetrics}. Then run {@code MetricsTest} with {@code -Ddocs.update=true}, which lists
 * the metric in the manual.
 *
 * <p>Imports {@code kv.http}, and the figures of the replica, its runtime, the edge and the store.
 * {@code AdminPortTest} shows every page.
 */
@NullMarked
package dev.palisade.kv.admin;

import org.jspecify.annotations.NullMarked;
