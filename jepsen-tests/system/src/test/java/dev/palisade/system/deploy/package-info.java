/** The files of docs/deploy, run as their instructions say, in network namespaces. */
@NullMarked
package dev.palisade.system.deploy;

import org.jspecify.annotations.NullMarked;
