/**
 * {@code palisade chaos storm}: whether a cluster of real processes serves again soon after an
 * overload or a short failure. The simulator runs the same drill.
 *
 * <p>May import the harness' cluster and systems, {@code cli.nodes}, the loops of {@code
 * cli.bench}, {@code cli.load}, {@code cli.local}, {@code cli.base} and {@code cli.output}. Start
 * reading at {@code StormDrill}; {@code StormResultTest} shows how a drill is judged.
 */
@NullMarked
package dev.palisade.cli.storm;

import org.jspecify.annotations.NullMarked;
