package dev.palisade.raft.replica.spi;

import dev.palisade.raft.EntryId;
import java.util.HexFormat;

/**
 * The hash of a replica's state after an entry. If it is not equal on all replicas, one of them is
 * wrong.
 *
 * @param at the entry, a {@link dev.palisade.raft.EntryKind#STATE_MARK}
 * @param hash in hexadecimal
 */
public record StateReport(EntryId at, String hash) {
  public static StateReport of(EntryId at, byte[] hash) {
    return new StateReport(at, HexFormat.of().formatHex(hash));
  }
}
