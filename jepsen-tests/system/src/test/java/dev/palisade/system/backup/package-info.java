/** Backups and archives of real clusters, and what is restored from them. */
@NullMarked
package dev.palisade.system.backup;

import org.jspecify.annotations.NullMarked;
