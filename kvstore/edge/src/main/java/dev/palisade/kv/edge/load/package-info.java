/**
 * Which client does what on this node, in fixed memory: {@code LoadRecorder} keeps a sample of the
 * calls, and {@code ClientTrail} who renews each lease and who was refused. Nothing here changes
 * how a call is served.
 *
 * <p>Imports {@code wire}. {@code LoadRecorderTest} compares the estimates with exact counts.
 */
@NullMarked
package dev.palisade.kv.edge.load;

import org.jspecify.annotations.NullMarked;
