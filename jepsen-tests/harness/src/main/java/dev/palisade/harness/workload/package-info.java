/**
 * Workloads: what clients do, and what must hold afterwards.
 *
 * <p>Imports {@code client}, {@code generator}, {@code revision} and {@code verdict}; does not
 * depend on any system under test. {@code WorkloadsTest} shows it best.
 */
@NullMarked
package dev.palisade.harness.workload;

import org.jspecify.annotations.NullMarked;
