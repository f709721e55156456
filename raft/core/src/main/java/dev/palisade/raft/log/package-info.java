/**
 * The write-ahead log: one replica's hard state and entries, in append-only segment files on a
 * {@code Disk}. {@code Wal} is the entry point.
 *
 * <p>May import {@code dev.palisade.raft}, {@code format} and the JDK, but no threads, channels,
 * clocks or randomness. {@code WalTest} shows how to use it, and {@code CrashPointsTest} what must
 * hold.
 */
@NullMarked
package dev.palisade.raft.log;

import org.jspecify.annotations.NullMarked;
