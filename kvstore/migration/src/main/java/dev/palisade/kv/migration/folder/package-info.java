/**
 * The data folder of a stopped member of etcd: converts its database and log into a backup file,
 * and keeps the two stores from both going on in it.
 *
 * <p>Imports {@code database}, {@code log}, {@code rules} and backup files. {@code TakeoverTest}
 * shows it on folders that etcd wrote.
 */
@NullMarked
package dev.palisade.kv.migration.folder;

import org.jspecify.annotations.NullMarked;
