/**
 * {@code palisade bench sweep}: times each feature through each interface, at two sizes.
 *
 * <p>{@code Feature} is the table, and says once what each feature does with a {@code Store}. There
 * is a {@code Store} for each interface, and {@code Subjects} starts the systems behind them. The
 * {@code Sweep} lets them take turns, and collects the {@code Timings}.
 *
 * <p>Imports {@code cli.rig}, {@code cli.base}, {@code cli.bench}, {@code cli.output}, the client
 * and etcd's wire contract. {@code jepsen-tests/peers} compiles {@code Store} too. {@code BenchIT}
 * shows a run.
 */
@NullMarked
package dev.palisade.cli.sweep;

import org.jspecify.annotations.NullMarked;
