/** The same requests and programs run against a real etcd and against Palisade. */
@NullMarked
package dev.palisade.system.differential;

import org.jspecify.annotations.NullMarked;
