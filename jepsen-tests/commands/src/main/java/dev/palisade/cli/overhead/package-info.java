/**
 * {@code palisade bench overhead}: how much throughput metrics, traces and TLS cost.
 *
 * <p>Imports {@code cli.rig}, {@code cli.bench}, {@code cli.base}, {@code cli.output} and the
 * client. {@code BenchIT} shows a run.
 */
@NullMarked
package dev.palisade.cli.overhead;

import org.jspecify.annotations.NullMarked;
