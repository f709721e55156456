package dev.palisade.raft.transport;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.palisade.fuzz.Decoder;
import dev.palisade.proto.raft.Append;
import dev.palisade.proto.raft.PeerFrame;
import dev.palisade.raft.EntryId;
import dev.palisade.raft.EntryKind;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.Roster;
import dev.palisade.raft.Snapshot;
import dev.palisade.raft.core.Message;
import dev.palisade.raft.log.Checksums;
import dev.palisade.raft.log.format.EntryBatch;
import dev.palisade.raft.log.format.EntryCodec;
import dev.palisade.raft.log.format.MembershipCodec;
import dev.palisade.raft.replica.roster.RosterMessage;
import dev.palisade.raft.replica.spi.StateReport;
import dev.palisade.raft.replica.spi.TracedEntry;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Decodes what a peer sends. A frame that was decoded and encoded no longer changes. */
public final class PeerFrameDecoder implements Decoder {
  @Override
  public boolean accepts(byte[] input) {
    Supplier<PeerFrame> encoder;
    try {
      encoder = decoded(corrected(PeerFrame.parseFrom(input)));
    } catch (InvalidProtocolBufferException | IllegalArgumentException refused) {
      return false;
    }
    PeerFrame frame = encoder.get();
    Decoder.check(decoded(frame).get().equals(frame), "a frame is decoded as it was: " + frame);
    return true;
  }

  /** Decodes a frame as {@link PeerService} does; the result encodes the message. */
  private static Supplier<PeerFrame> decoded(PeerFrame frame) {
    if (RosterCodec.isIn(frame)) {
      RosterMessage message = RosterCodec.decode(frame);
      return () -> RosterCodec.encode(message);
    }
    if (frame.hasStateReport()) {
      StateReport report = MessageCodec.report(frame);
      return () -> MessageCodec.encode(report);
    }
    TraceNotes notes = new TraceNotes();
    TraceNotes.of(frame).forEach(notes::add);
    MessageCodec.Inbound inbound = MessageCodec.decode(frame);
    return () -> notes.attachTo(MessageCodec.encode(inbound.message(), inbound.entries()));
  }

  private static PeerFrame corrected(PeerFrame frame) {
    if (!frame.hasAppend()) {
      return frame;
    }
    ByteBuffer records = ByteBuffer.wrap(frame.getAppend().getRecords().toByteArray());
    Checksums.correct(records);
    Append.Builder append = frame.getAppend().toBuilder().setRecords(ByteString.copyFrom(records));
    return frame.toBuilder().setAppend(append).build();
  }

  @Override
  public List<byte[]> examples() {
    EntryId last = new EntryId(7, 3);
    Membership membership = Membership.ofVoters(List.of(new NodeId(1), new NodeId(2)));
    EntryBatch entries = entries(membership);
    EntryBatch none = EntryBatch.none(1);
    TraceNotes notes = new TraceNotes();
    notes.add(new TracedEntry(last, "00-" + "a".repeat(32) + "-" + "b".repeat(16) + "-01"));
    Roster roster = Roster.EMPTY.with(new NodeId(2), -5, membership);
    return Stream.of(
            RosterCodec.encode(new RosterMessage.Question()),
            RosterCodec.encode(
                new RosterMessage.Known(9, membership.voters(), roster, 16, 16, roster)),
            MessageCodec.encode(new Message.PreVote(4, last), none),
            MessageCodec.encode(new Message.Vote(4, last, true), none),
            MessageCodec.encode(new Message.Append(4, last, entries.ids(), 6), entries),
            MessageCodec.encode(new Message.AppendRefused(4, last, new EntryId(2, 1)), none),
            MessageCodec.encode(
                new Message.InstallSnapshot(4, new Snapshot(last, membership, "7-3")), none),
            MessageCodec.encode(new StateReport(last, "0123456789abcdef".repeat(2))),
            notes.attachTo(
                MessageCodec.encode(new Message.Append(4, last, entries.ids(), 6), entries)))
        .map(PeerFrame::toByteArray)
        .toList();
  }

  private static EntryBatch entries(Membership membership) {
    ByteBuffer records = ByteBuffer.allocate(512);
    ByteBuffer payload = ByteBuffer.wrap(new byte[] {1, 2, 3});
    records.put(EntryCodec.encode(new EntryId(8, 3), EntryKind.COMMAND, 5, payload));
    records.put(
        EntryCodec.encode(
            new EntryId(9, 4), EntryKind.MEMBERSHIP, 6, MembershipCodec.encode(membership)));
    return EntryCodec.split(records.flip(), 8);
  }
}
