/**
 * A node as a program runs it: {@code PalisadeServer} connects the edge and the replica with gRPC,
 * threads and settings, and {@code NodeSupervisor} runs a node from start to end and repairs it.
 * Each background job lies in the package of its subject.
 *
 * <p>Imports the edge, the replica and its runtime, the state in RocksDB, and the packages below
 * it, which depend on each other in one direction: {@code backup} and {@code disk}, then {@code
 * service}, then {@code observe} and {@code eviction}, then {@code port}, then {@code config}.
 * {@code EveryCallTest} shows every call, and {@code NodeSupervisorTest} the repairs.
 */
@NullMarked
package dev.palisade.kv.server;

import org.jspecify.annotations.NullMarked;
