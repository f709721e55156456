package dev.palisade.raft.transport;

import dev.palisade.proto.raft.Hello;
import dev.palisade.raft.MemberAddress;
import dev.palisade.raft.MemberProfile;
import org.jspecify.annotations.Nullable;

/** Whether a port for peers speaks TLS. */
public enum PeerScheme {
  HTTP,
  HTTPS;

  /** That of the URL which peers dial; null for a member without URLs. */
  public static @Nullable PeerScheme of(MemberAddress member) {
    MemberProfile profile = member.profile();
    return profile == null ? null : ofUrl(profile.peerUrls().getFirst());
  }

  static PeerScheme ofUrl(String url) {
    return url.startsWith("https:") ? HTTPS : HTTP;
  }

  /** What the caller of the current call says of its port. */
  static PeerScheme ofCaller(Hello hello) {
    boolean hasTls =
        hello.hasListensWithTls() ? hello.getListensWithTls() : PeerGuard.SESSION.get() != null;
    return hasTls ? HTTPS : HTTP;
  }
}
