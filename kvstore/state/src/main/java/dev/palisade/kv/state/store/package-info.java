/**
 * The ordered map that holds the state ({@code Store}), the tables in it ({@code Layout}), the
 * state hash, and the rows that say where a state stands: its position in the log, its members and
 * its epochs.
 *
 * <p>Imports no other package of the state. {@code LineageTest} shows the epochs, and {@code
 * DamagedRowsTest} what a damaged row causes.
 */
@NullMarked
package dev.palisade.kv.state.store;

import org.jspecify.annotations.NullMarked;
