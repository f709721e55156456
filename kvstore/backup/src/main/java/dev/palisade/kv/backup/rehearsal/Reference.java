package dev.palisade.kv.backup.rehearsal;

import java.util.Optional;

/**
 * What a restore must give. It comes from a running node, never from the archive.
 *
 * @param stateHash that the node had after the entry with this index, as 32 hexadecimal digits
 */
public record Reference(long index, String stateHash) {
  /** How a restore that gave this hash differs; empty if it does not. */
  public Optional<String> mismatch(String restoredHash) {
    return restoredHash.equals(stateHash)
        ? Optional.empty()
        : Optional.of(
            "the archive restores entry "
                + index
                + " with state hash "
                + restoredHash
                + ", but the cluster had "
                + stateHash);
  }
}
