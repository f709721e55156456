/**
 * Holds today's program against the files that earlier releases wrote, in {@code
 * released/VERSION/stored}. {@link dev.palisade.compatibility.stored.RecordRelease} freezes them,
 * together with what the release itself answered; they never change afterwards.
 *
 * <p>{@code StoredDataIT} opens the files through the command, gRPC and the etcd port. {@code
 * OldLogTest} replays their logs, and {@code FixtureCoverageTest} shows that they leave nothing
 * out. Only {@link dev.palisade.compatibility.stored.Internals} imports classes of Palisade.
 */
@NullMarked
package dev.palisade.compatibility.stored;

import org.jspecify.annotations.NullMarked;
