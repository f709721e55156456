/**
 * Checks that programs and scripts written for the newest release still work.
 *
 * <p>The folder {@code released/VERSION/programs} records what a release offered: the signatures of
 * its Java libraries, and text files with one fact a line about everything else. {@code ProgramsIT}
 * describes today's build in the same way and fails if something is lost. {@code
 * scripts/freeze-release} writes the records of a new release; nobody changes them afterwards.
 *
 * <p>Its folder {@code shell} holds a script and a settings file that use that release. They are
 * written, not recorded, and {@code ShellProgramsIT} runs them.
 */
@NullMarked
package dev.palisade.compatibility.programs;

import org.jspecify.annotations.NullMarked;
