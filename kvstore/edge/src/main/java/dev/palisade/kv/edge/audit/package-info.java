/**
 * What the audit log learns of the operations of clients, through the port {@code AuditTrail}.
 *
 * <p>Imports {@code admission}, for the address of a connection, and {@code wire}. {@code
 * AuditedOperationTest} shows how much of an operation is kept.
 */
@NullMarked
package dev.palisade.kv.edge.audit;

import org.jspecify.annotations.NullMarked;
