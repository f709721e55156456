/** Clusters whose nodes are killed, damaged, added and removed. */
@NullMarked
package dev.palisade.system.cluster;

import org.jspecify.annotations.NullMarked;
