/**
 * Compares the states of the replicas: each hashes its state at a mark in the log, the leader
 * collects the hashes, and a replica that differs from the majority stops.
 *
 * <p>Imports {@code spi} and the format of the log. {@code StateJudgeTest} shows it.
 */
@NullMarked
package dev.palisade.raft.replica.compare;

import org.jspecify.annotations.NullMarked;
