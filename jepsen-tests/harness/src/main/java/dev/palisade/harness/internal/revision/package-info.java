/**
 * Checks the answers and events of etcd's API against one history of revisions, in the manner of
 * etcd's robustness tests. One watch records that history. An answer names its revision, so no
 * check has to search for an order.
 *
 * <p>Imports the checker's histories, {@code json} and {@code verdict}. {@code
 * KubernetesChecksTest} and {@code LockChecksTest} show it best.
 */
@NullMarked
package dev.palisade.harness.internal.revision;

import org.jspecify.annotations.NullMarked;
