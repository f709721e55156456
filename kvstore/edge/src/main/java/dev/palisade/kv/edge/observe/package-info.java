/**
 * What observers learn of the edge: counts and times of operations, single calls that are notable
 * or traced, and how much of each limit is used. {@code CallReporter} gets every call.
 *
 * <p>Imports {@code load}. {@code CallObserverTest} shows which calls are reported.
 */
@NullMarked
package dev.palisade.kv.edge.observe;

import org.jspecify.annotations.NullMarked;
