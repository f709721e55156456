/**
 * The gRPC services, one class for each. They translate calls; the edge decides what happens to an
 * operation. A put arrives in {@code KvService}, a watch in {@code WatchService}, a lock in {@code
 * LockService} or on the stream of {@code KvService}.
 *
 * <p>Imports {@code observe}, {@code eviction}, {@code port}, {@code config} and the edge. {@code
 * EveryCallTest} shows every call.
 */
@NullMarked
package dev.palisade.kv.server.service;

import org.jspecify.annotations.NullMarked;
