/**
 * How much a node takes on, in all and from each {@code Connection}. {@code Admission} limits what
 * is in flight, the {@code AdmissionQueue} decides what the replica gets next, {@code AnswerMemory}
 * limits unread answers, and {@code Space} refuses data before the disk is full.
 *
 * <p>Imports {@code observe}, {@code node} and {@code wire}. {@code AdmissionQueueTest} shows a
 * node under overload.
 */
@NullMarked
package dev.palisade.kv.edge.admission;

import org.jspecify.annotations.NullMarked;
