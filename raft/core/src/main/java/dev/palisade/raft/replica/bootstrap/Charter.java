package dev.palisade.raft.replica.bootstrap;

import dev.palisade.raft.Membership;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the founders of a cluster must have in common.
 *
 * @param members the first configuration, with all addresses
 * @param fingerprint of the first state; empty for an empty one
 */
public record Charter(Membership members, String token, String fingerprint) {
  public boolean hasData() {
    return !fingerprint.isEmpty();
  }

  boolean differsOnlyInToken(Charter other) {
    return !token.equals(other.token)
        && equals(new Charter(other.members, token, other.fingerprint));
  }

  boolean admits(@Nullable Charter other) {
    return equals(other);
  }

  /**
   * How a peer's charter differs from this one, as the words that follow its address; null if it
   * does not.
   */
  @Nullable String differenceOf(@Nullable Charter other) {
    if (other == null) {
      return "was restored, or began with other settings";
    }
    if (admits(other)) {
      return null;
    }
    if (!fingerprint.equals(other.fingerprint)) {
      return "began with %s, but this node with %s".formatted(other.data(), data());
    }
    return members.equals(other.members)
        ? "has another initial-cluster-token"
        : "began with the members %s, but this node with %s".formatted(other.names(), names());
  }

  private String data() {
    return hasData() ? "the data '" + fingerprint + "'" : "no data";
  }

  private List<String> names() {
    return members.addresses().values().stream()
        .map(
            each -> each.profile() == null ? each.peer() : String.join(" ", each.profile().texts()))
        .toList();
  }
}
