/**
 * Measures how a cluster behaves as one thing grows: its keys, its values, its history, its load,
 * its log, or the time for which it has run.
 *
 * <p>{@code Curves} says what each curve varies, a {@code MeasuredCluster} measures its points, and
 * a {@code Curve} is shown as table, Markdown, JSON and picture.
 *
 * <p>Imports {@code cli.rig}, {@code cli.bench}, {@code cli.load} and the client. {@code GrowthIT}
 * shows the command, {@code TimelineTest} how a long run is summarized.
 */
@NullMarked
package dev.palisade.cli.growth;

import org.jspecify.annotations.NullMarked;
