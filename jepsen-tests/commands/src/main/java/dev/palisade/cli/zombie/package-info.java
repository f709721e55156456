/**
 * {@code palisade demo zombie}: stops a lock holder past its lease, and shows that the store, an
 * SQL table and a file service refuse its late writes.
 *
 * <p>Imports the client, two guards, H2, {@code processes}, {@code cli.base}, {@code cli.local},
 * {@code cli.nodes} and {@code cli.output}. {@code ZombieIT} runs it.
 */
@NullMarked
package dev.palisade.cli.zombie;

import org.jspecify.annotations.NullMarked;
