/**
 * The audit log of a node: who did what, in files whose records are chained by hashes. {@link
 * dev.palisade.kv.audit.AuditLog} writes it, {@link dev.palisade.kv.audit.AuditReader} reads and
 * checks it.
 *
 * <p>Imports {@code dev.palisade.kv.edge.audit} for what clients did, and {@code
 * dev.palisade.raft}. {@code AuditLogTest} shows it best.
 */
@NullMarked
package dev.palisade.kv.audit;

import org.jspecify.annotations.NullMarked;
