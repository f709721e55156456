/**
 * The last step of a build: it reads the reports of all modules, and fails if a test has failed. It
 * imports nothing of Palisade. {@code TestResultsTest} shows it.
 */
@NullMarked
package dev.palisade.results;

import org.jspecify.annotations.NullMarked;
