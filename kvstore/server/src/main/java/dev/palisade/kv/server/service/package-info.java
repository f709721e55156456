/**
 * The gRPC services, one class for each. They translate calls; the edge decides what happens to an
 * operation. A put, a watch or a lock arrives in {@code OperationServices}.
 *
 * <p>Imports {@code observe}, {@code eviction}, {@code port}, {@code config} and the edge. {@code
 * EveryCallTest} shows every call.
 */
@NullMarked
package dev.palisade.kv.server.service;

import org.jspecify.annotations.NullMarked;
