/** A replica on its real log and RocksDB, while the calls of its disk fail. */
@NullMarked
package dev.palisade.system.disk;

import org.jspecify.annotations.NullMarked;
