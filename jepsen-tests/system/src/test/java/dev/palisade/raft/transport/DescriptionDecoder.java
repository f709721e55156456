package dev.palisade.raft.transport;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.palisade.fuzz.Decoder;
import dev.palisade.proto.raft.NodeDescription;
import dev.palisade.raft.MemberAddress;
import dev.palisade.raft.MemberProfile;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.replica.bootstrap.Answer;
import dev.palisade.raft.replica.bootstrap.Charter;
import dev.palisade.raft.replica.bootstrap.Newcomer;
import dev.palisade.raft.replica.bootstrap.PeerState;
import dev.palisade.raft.replica.bootstrap.Sender;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Decodes what a peer says of itself, and lets a founder and a joiner decide from it. */
public final class DescriptionDecoder implements Decoder {
  private static final NodeId SELF = new NodeId(1);
  private static final NodeId PEER = new NodeId(2);
  private static final Membership MEMBERS =
      Membership.ofVoters(List.of(SELF, PEER))
          .withAddresses(Map.of(SELF, address("a"), PEER, address("b")));
  private static final Charter CHARTER = new Charter(MEMBERS, "token", "");

  @Override
  public boolean accepts(byte[] input) {
    Answer answer;
    try {
      answer = BootstrapCodec.decode(NodeDescription.parseFrom(input));
    } catch (InvalidProtocolBufferException | IllegalArgumentException refused) {
      return false;
    }
    if (answer.sender() instanceof Sender.Named) { // Otherwise it is only refused.
      Answer again = BootstrapCodec.decode(BootstrapCodec.encode(answer));
      Decoder.check(again.equals(answer), answer + " is decoded as " + again);
    }
    for (Newcomer node :
        List.of(
            Newcomer.joining(address("a"), List.of(address("b"))),
            Newcomer.founding(new PeerState.Founding(CHARTER, SELF), false, 1, _ -> {}))) {
      node.answered("b:2380", answer);
      node.decide(0);
      node.obstacles();
    }
    return true;
  }

  @Override
  public List<byte[]> examples() {
    return Stream.of(
            new PeerState.Preparing(true),
            new PeerState.Founding(CHARTER, PEER, 65, 65, 7),
            new PeerState.Running(7, CHARTER, MEMBERS, List.of(PEER)))
        .map(state -> new Answer(state, Sender.of("b:2380", address("b"), PEER)))
        .map(answer -> BootstrapCodec.encode(answer).toByteArray())
        .toList();
  }

  private static MemberAddress address(String host) {
    return MemberAddress.of(
        new MemberProfile(host, List.of("http://" + host + ":2380"), List.of()));
  }
}
