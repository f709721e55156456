package dev.palisade.kv.edge.forward;

import com.google.protobuf.ByteString;
import dev.palisade.kv.access.Proof;
import dev.palisade.proto.forward.CheckedPassword;
import dev.palisade.proto.forward.ShownProof;

/** Converts the proof of a caller for its way to the leader, and back. */
final class WireProofs {
  private WireProofs() {}

  static ShownProof of(Proof proof) {
    ShownProof.Builder shown = ShownProof.newBuilder();
    return switch (proof) {
      case Proof.Nothing(), Proof.Within() -> ShownProof.getDefaultInstance();
      case Proof.Certificate(var name, var commonName) ->
          shown.setCertificate(name).setCommonName(commonName).build();
      case Proof.WaiterKey(var key) -> shown.setWaiterKey(ByteString.copyFrom(key)).build();
      case Proof.Token(var digest) -> shown.setTokenDigest(digest).build();
      case Proof.Password(var principal, var credential) ->
          shown
              .setPassword(
                  CheckedPassword.newBuilder().setPrincipal(principal).setCredential(credential))
              .build();
    };
  }

  /** Never the proof of the node itself. */
  static Proof of(ShownProof shown) {
    return switch (shown.getKindCase()) {
      case KIND_NOT_SET -> Proof.NOTHING;
      case CERTIFICATE -> new Proof.Certificate(shown.getCertificate(), shown.getCommonName());
      case WAITER_KEY -> new Proof.WaiterKey(shown.getWaiterKey().toByteArray());
      case TOKEN_DIGEST -> new Proof.Token(shown.getTokenDigest());
      case PASSWORD ->
          new Proof.Password(
              shown.getPassword().getPrincipal(), shown.getPassword().getCredential());
    };
  }
}
