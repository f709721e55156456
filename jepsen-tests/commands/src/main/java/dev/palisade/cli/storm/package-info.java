/**
 * Drills with real processes, which the simulator also runs. {@code palisade chaos storm} shows
 * whether a cluster serves again soon after an overload or a short failure; {@code chaos detect}
 * and {@code chaos evacuate} show how it deals with partial failures.
 *
 * <p>May import the harness' cluster, faults and systems, {@code tls.issue}, {@code cli.nodes}, the
 * loops of {@code cli.bench}, {@code cli.load}, {@code cli.local}, {@code cli.base} and {@code
 * cli.output}. Start reading at {@code StormDrill}; {@code StormResultTest} shows how a drill is
 * judged.
 */
@NullMarked
package dev.palisade.cli.storm;

import org.jspecify.annotations.NullMarked;
