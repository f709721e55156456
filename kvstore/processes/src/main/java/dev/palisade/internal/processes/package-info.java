/**
 * Starts processes on this machine with this program's own Java; freezes, resumes, stops and kills
 * them; and finds out why they ended. Local clusters and the tests against real processes share
 * this.
 *
 * <p>Imports nothing of the project. {@code ProcessIdentityTest} shows that no other process ever
 * gets a signal.
 */
@NullMarked
package dev.palisade.internal.processes;

import org.jspecify.annotations.NullMarked;
