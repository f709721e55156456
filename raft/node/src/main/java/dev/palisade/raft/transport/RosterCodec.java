package dev.palisade.raft.transport;

import dev.palisade.proto.raft.KnownNodes;
import dev.palisade.proto.raft.PeerFrame;
import dev.palisade.proto.raft.RosterQuestion;
import dev.palisade.proto.raft.RosterRecord;
import dev.palisade.raft.FeatureLevel;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.Roster;
import dev.palisade.raft.replica.roster.RosterMessage;
import java.util.List;
import java.util.TreeMap;

/** Converts the messages about rosters to frames and back. */
final class RosterCodec {
  private RosterCodec() {}

  /** Whether the frame has such a message. */
  static boolean isIn(PeerFrame frame) {
    return frame.hasRosterQuestion() || frame.hasKnownNodes();
  }

  static PeerFrame encode(RosterMessage message) {
    PeerFrame.Builder frame = PeerFrame.newBuilder();
    switch (message) {
      case RosterMessage.Question() -> frame.setRosterQuestion(RosterQuestion.getDefaultInstance());
      case RosterMessage.Known(
              var askedBy,
              var voters,
              var roster,
              var supported,
              var founding,
              var cofounders) -> {
        KnownNodes.Builder known = frame.getKnownNodesBuilder().setAskedBy(askedBy);
        known.setSupportedLevel(supported).setFoundingLevel(founding);
        voters.forEach(voter -> known.addVoters(voter.value()));
        known.addAllRecords(records(roster)).addAllCofounders(records(cofounders));
      }
    }
    return frame.build();
  }

  /**
   * The message of a frame that has one.
   *
   * @throws IllegalArgumentException if the frame is invalid
   */
  static RosterMessage decode(PeerFrame frame) {
    if (frame.hasRosterQuestion()) {
      return new RosterMessage.Question();
    }
    KnownNodes known = frame.getKnownNodes();
    if (known.getVotersCount() > Membership.MOST_MEMBERS) {
      throw new IllegalArgumentException(
          "%d voters exceed %d".formatted(known.getVotersCount(), Membership.MOST_MEMBERS));
    }
    List<NodeId> voters = known.getVotersList().stream().distinct().map(NodeId::new).toList();
    return new RosterMessage.Known(
        known.getAskedBy(),
        voters,
        roster(known.getRecordsList()),
        supportedLevel(known.getSupportedLevel()),
        level(known.getFoundingLevel()),
        roster(known.getCofoundersList()));
  }

  private static List<RosterRecord> records(Roster roster) {
    return roster.folders().entrySet().stream()
        .map(
            each ->
                RosterRecord.newBuilder()
                    .setNode(each.getKey().value())
                    .setFolder(each.getValue())
                    .build())
        .toList();
  }

  private static Roster roster(List<RosterRecord> records) {
    TreeMap<NodeId, Long> folders = new TreeMap<>();
    for (RosterRecord each : records) {
      folders.put(new NodeId(each.getNode()), each.getFolder());
    }
    return new Roster(folders);
  }

  /** The level of a founder's program, from the field of its answer. 0.5.0 has no such field. */
  static int supportedLevel(int field) {
    return field == 0 ? FeatureLevel.BASELINE : level(field);
  }

  private static int level(int field) {
    if (field < 0 || field > Byte.MAX_VALUE) {
      throw new IllegalArgumentException(
          "invalid feature level " + Integer.toUnsignedString(field));
    }
    return field;
  }
}
