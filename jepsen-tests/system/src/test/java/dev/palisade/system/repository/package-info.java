/** Checks of the repository itself: its architecture, its sources and its manual. */
@NullMarked
package dev.palisade.system.repository;

import org.jspecify.annotations.NullMarked;
