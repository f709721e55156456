/**
 * Reads of keys, fences, roles and quotas. {@code Lookups} admits a {@code Lookup}, and runs long
 * ones on another thread, through the port {@code RangeReader}.
 *
 * <p>Imports {@code call}, {@code admission}, {@code observe}, {@code node} and {@code wire}.
 * {@code GuardedReadsTest} shows reads that carry tokens.
 */
@NullMarked
package dev.palisade.kv.edge.read;

import org.jspecify.annotations.NullMarked;
