/**
 * The clients of the workloads that use etcd's API over gRPC. They record requests and answers in
 * the form that {@code revision} checks, and judge nothing themselves.
 *
 * <p>Imports {@code client}, {@code revision}, gRPC and the generated messages of etcd. {@code
 * ChaosClientsIT} shows it best.
 */
@NullMarked
package dev.palisade.harness.internal.etcd.grpc;

import org.jspecify.annotations.NullMarked;
