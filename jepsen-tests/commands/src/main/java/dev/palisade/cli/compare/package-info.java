/**
 * {@code palisade bench compare}: measures Palisade and other systems alternately, under the same
 * load.
 *
 * <p>A {@code ComparedSystem} starts a cluster and names the process that drives it; {@code
 * Results} gathers what the drivers print; {@code Comparison} is shown as table, Markdown, JSON and
 * picture.
 *
 * <p>{@code bench everyday}, {@code bench cold} and {@code bench large} take the same {@code Turns}
 * with a {@code Scenario}, whose results are {@code Figures}.
 *
 * <p>Imports {@code cli.rig}, {@code cli.bench}, {@code cli.driver}, {@code cli.load}, {@code
 * cli.local} and {@code cli.output}, etcd's wire contract, and from the harness its cluster and the
 * class that finds programs. {@code CompareIT} shows a run, {@code ResultsTest} the medians and
 * ratios.
 */
@NullMarked
package dev.palisade.cli.compare;

import org.jspecify.annotations.NullMarked;
