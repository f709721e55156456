/**
 * Joins what the nodes say of their clients into one picture of the cluster, which the console and
 * {@code palisade top} both show: {@code ClusterLoad} and {@code ClusterLocks}.
 *
 * <p>Imports the public interface alone. {@code ClusterLoadTest} shows it best.
 */
@NullMarked
package dev.palisade.kv.activity;

import org.jspecify.annotations.NullMarked;
