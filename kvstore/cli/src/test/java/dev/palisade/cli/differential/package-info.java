/** The same requests and programs run against a real etcd and against Palisade. */
@NullMarked
package dev.palisade.cli.differential;

import org.jspecify.annotations.NullMarked;
