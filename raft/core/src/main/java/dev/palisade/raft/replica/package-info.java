/**
 * The passive actors of a replica, each with a {@code runOnce}: {@code Replica}, {@code LogWriter}
 * and {@code Applier}. Read {@code Replica} for what a replica can do, then {@code CoreDriver} for
 * the order of a turn.
 *
 * <p>May import {@code dev.palisade.raft}, its {@code core}, {@code log}, {@code clock} and {@code
 * detect}, and the packages {@code snapshot}, {@code compare} and {@code spi} below this one. Start
 * with {@code ReplicaRunsTest}.
 */
@NullMarked
package dev.palisade.raft.replica;

import org.jspecify.annotations.NullMarked;
