/** Nodes that start in the place of etcd, and etcd's tools against them. */
@NullMarked
package dev.palisade.system.etcd;

import org.jspecify.annotations.NullMarked;
