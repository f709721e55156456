/**
 * Keys with their versions and revisions: puts, deletes and transactions, scans of the present and
 * the past, the changes that watches read, compaction and quotas. Start with {@code Keyspace};
 * watches get their events from {@code RecentRevisions}. {@code Transaction} runs nested
 * transactions, and {@code KeyReader} reads for them and for queries. {@code RangeCursor} evaluates
 * every range.
 *
 * <p>Imports {@code fence} to guard writes, {@code lease} to attach keys, {@code command} and
 * {@code store}. {@code RevisionsTest} and {@code TransactionsTest} show the rules.
 */
@NullMarked
package dev.palisade.kv.state.keys;

import org.jspecify.annotations.NullMarked;
