/**
 * {@code palisade chaos storm}: whether a cluster of real processes serves again soon after an
 * overload or a short failure. The simulator runs the same drill.
 *
 * <p>Imports {@code cli.rig}, {@code cli.bench}, {@code cli.load}, {@code cli.nodes}, the harness'
 * cluster and the simulator's kinds of clients. Start reading at {@code StormDrill}; {@code
 * StormResultTest} shows how a drill is judged.
 */
@NullMarked
package dev.palisade.cli.storm;

import org.jspecify.annotations.NullMarked;
