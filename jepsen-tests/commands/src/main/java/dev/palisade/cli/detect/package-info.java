/**
 * {@code palisade chaos detect}: how soon real nodes name a partial failure.
 *
 * <p>Imports {@code cli.rig}, {@code cli.bench}, the harness' faults and the client. {@code
 * PartialFailuresIT} shows the command.
 */
@NullMarked
package dev.palisade.cli.detect;

import org.jspecify.annotations.NullMarked;
