package dev.palisade.raft.replica.bootstrap;

import dev.palisade.raft.Endpoint;
import dev.palisade.raft.MemberAddress;
import dev.palisade.raft.MemberProfile;
import java.util.Objects;

/**
 * An empty node that asks for the place of the member with its name and address.
 *
 * @param nonce another number in each process, so that no two folders get the same id
 */
public record Applicant(long nonce, MemberAddress address) {
  public Applicant {
    if (address.profile() == null
        || address.profile().name().isEmpty()
        || address.defect() != null) {
      throw new IllegalArgumentException(
          "an applicant needs a name and a valid address, but has " + address);
    }
  }

  public String name() {
    return Objects.requireNonNull(address.profile()).name();
  }

  /** A member that has never run has no name yet. */
  public boolean fits(MemberAddress member) {
    return member.profile() instanceof MemberProfile profile
        && Endpoint.isSame(member.peer(), address.peer())
        && (profile.name().isEmpty() || profile.name().equals(name()));
  }
}
