package dev.palisade.raft.transport;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.palisade.proto.raft.Append;
import dev.palisade.proto.raft.Confirmed;
import dev.palisade.proto.raft.HeartbeatRequest;
import dev.palisade.proto.raft.InstallSnapshot;
import dev.palisade.proto.raft.Outdated;
import dev.palisade.proto.raft.PeerFrame;
import dev.palisade.proto.raft.PreVoteReply;
import dev.palisade.proto.raft.ReadIndexReply;
import dev.palisade.proto.raft.ReadIndexRequest;
import dev.palisade.proto.raft.VoteReply;
import dev.palisade.raft.EntryId;
import dev.palisade.raft.Membership;
import dev.palisade.raft.Snapshot;
import dev.palisade.raft.core.Message;
import dev.palisade.raft.log.format.BadRecordException;
import dev.palisade.raft.log.format.EntryBatch;
import dev.palisade.raft.log.format.EntryCodec;
import dev.palisade.raft.log.format.MembershipCodec;
import dev.palisade.raft.replica.spi.StateReport;
import java.nio.ByteBuffer;
import java.util.HexFormat;

/**
 * Converts messages to frames and back. An Append contains its entries as the same bytes that the
 * log stores; the receiver verifies their checksums.
 */
final class MessageCodec {
  /** A message with the bytes of its entries. */
  record Inbound(Message message, EntryBatch entries) {}

  private static final int MAX_HASH_BYTES = 64;
  private static final EntryBatch NO_ENTRIES = EntryBatch.none(1);

  private MessageCodec() {}

  /**
   * The frame of a message.
   *
   * @param entries those of an Append; ignored for other messages
   */
  static PeerFrame encode(Message message, EntryBatch entries) {
    PeerFrame.Builder frame = PeerFrame.newBuilder();
    switch (message) {
      case Message.PreVote(var term, var last) ->
          frame.getPreVoteBuilder().setTerm(term).setLastEntry(encode(last));
      case Message.PreVoteReply(var term, var granted) ->
          frame.getPreVoteReplyBuilder().setTerm(term).setGranted(granted);
      case Message.Vote(var term, var last, var transfer) ->
          frame.getVoteBuilder().setTerm(term).setLastEntry(encode(last)).setTransfer(transfer);
      case Message.VoteReply(var term, var granted) ->
          frame.getVoteReplyBuilder().setTerm(term).setGranted(granted);
      case Message.Append(var term, var base, _, var commitIndex) ->
          frame
              .getAppendBuilder()
              .setTerm(term)
              .setBase(encode(base))
              .setCommitIndex(commitIndex)
              .setRecords(join(entries));
      case Message.AppendReply(var term, var durableIndex, var isPatient) ->
          frame
              .getAppendReplyBuilder()
              .setTerm(term)
              .setDurableIndex(durableIndex)
              .setPatient(isPatient);
      case Message.AppendRefused(var term, var base, var hint) ->
          frame.getAppendRefusedBuilder().setTerm(term).setBase(encode(base)).setHint(encode(hint));
      case Message.Heartbeat heartbeat -> frame.setHeartbeat(encode(heartbeat));
      case Message.HeartbeatReply(var term, var round) ->
          frame.getHeartbeatReplyBuilder().setTerm(term).setRound(round);
      case Message.ReadIndexRequest(var term, var id, var asOfHlc) ->
          frame.getReadIndexRequestBuilder().setTerm(term).setId(id).setAsOfHlc(asOfHlc);
      case Message.ReadIndexReply(var term, var id, var readIndex) ->
          frame.getReadIndexReplyBuilder().setTerm(term).setId(id).setReadIndex(readIndex);
      case Message.TimeoutNow(var term) -> frame.getTimeoutNowBuilder().setTerm(term);
      case Message.InstallSnapshot(var term, var snapshot) ->
          frame
              .getInstallSnapshotBuilder()
              .setTerm(term)
              .setLastIncluded(encode(snapshot.lastIncluded()))
              .setMembership(ByteString.copyFrom(MembershipCodec.encode(snapshot.membership())))
              .setReference(snapshot.reference());
      case Message.Removed(var term, var configuration) ->
          frame.getRemovedBuilder().setTerm(term).setConfiguration(encode(configuration));
      case Message.Lost(var term, var last) ->
          frame.getLostBuilder().setTerm(term).setLast(encode(last));
      case Message.Outdated(var term, var last, var nonce, var round) ->
          frame
              .getOutdatedBuilder()
              .setTerm(term)
              .setLast(encode(last))
              .setNonce(nonce)
              .setRound(round);
      case Message.Confirmed(var term, var nonce, var lastIndex) ->
          frame.getConfirmedBuilder().setTerm(term).setNonce(nonce).setLastIndex(lastIndex);
      case Message.ConditionalVote(var term, var isPreVote) when isPreVote ->
          frame.getPreVoteReplyBuilder().setTerm(term).setConditional(true);
      case Message.ConditionalVote(var term, _) ->
          frame.getVoteReplyBuilder().setTerm(term).setConditional(true);
    }
    return frame.build();
  }

  /**
   * The message of a frame.
   *
   * @throws BadRecordException if an entry's record or a membership is damaged or out of order
   * @throws IllegalArgumentException if the frame is invalid
   */
  static Inbound decode(PeerFrame frame) {
    return frame.hasAppend() ? append(frame.getAppend()) : new Inbound(plain(frame), NO_ENTRIES);
  }

  private static Message plain(PeerFrame frame) {
    return switch (frame.getBodyCase()) {
      case PRE_VOTE ->
          new Message.PreVote(
              frame.getPreVote().getTerm(), decode(frame.getPreVote().getLastEntry()));
      case PRE_VOTE_REPLY -> decode(frame.getPreVoteReply());
      case VOTE ->
          new Message.Vote(
              frame.getVote().getTerm(),
              decode(frame.getVote().getLastEntry()),
              frame.getVote().getTransfer());
      case VOTE_REPLY -> decode(frame.getVoteReply());
      case APPEND_REPLY ->
          new Message.AppendReply(
              frame.getAppendReply().getTerm(),
              frame.getAppendReply().getDurableIndex(),
              frame.getAppendReply().getPatient());
      case APPEND_REFUSED ->
          new Message.AppendRefused(
              frame.getAppendRefused().getTerm(),
              decode(frame.getAppendRefused().getBase()),
              decode(frame.getAppendRefused().getHint()));
      case HEARTBEAT -> decode(frame.getHeartbeat());
      case HEARTBEAT_REPLY ->
          new Message.HeartbeatReply(
              frame.getHeartbeatReply().getTerm(), frame.getHeartbeatReply().getRound());
      case READ_INDEX_REQUEST -> decode(frame.getReadIndexRequest());
      case READ_INDEX_REPLY -> decode(frame.getReadIndexReply());
      case INSTALL_SNAPSHOT -> decode(frame.getInstallSnapshot());
      case REMOVED ->
          new Message.Removed(
              frame.getRemoved().getTerm(), decode(frame.getRemoved().getConfiguration()));
      case LOST -> new Message.Lost(frame.getLost().getTerm(), decode(frame.getLost().getLast()));
      case OUTDATED -> decode(frame.getOutdated());
      case CONFIRMED -> decode(frame.getConfirmed());
      case TIMEOUT_NOW -> new Message.TimeoutNow(frame.getTimeoutNow().getTerm());
      case APPEND, HELLO, STATE_REPORT, BEAT, ROSTER_QUESTION, KNOWN_NODES, CALLS, BODY_NOT_SET ->
          throw new IllegalArgumentException("a frame without a message: " + frame.getBodyCase());
    };
  }

  /** The frame of a report, which is not a message of the algorithm. */
  static PeerFrame encode(StateReport report) {
    byte[] hash = HexFormat.of().parseHex(report.hash());
    return PeerFrame.newBuilder()
        .setStateReport(
            dev.palisade.proto.raft.StateReport.newBuilder()
                .setAt(encode(report.at()))
                .setHash(UnsafeByteOperations.unsafeWrap(hash)))
        .build();
  }

  /**
   * The report in a frame that has one.
   *
   * @throws IllegalArgumentException if the frame is invalid
   */
  static StateReport report(PeerFrame frame) {
    int bytes = frame.getStateReport().getHash().size();
    if (bytes < 1 || bytes > MAX_HASH_BYTES) {
      throw new IllegalArgumentException("invalid state hash of " + bytes + " bytes");
    }
    byte[] hash = frame.getStateReport().getHash().toByteArray();
    return new StateReport(decode(frame.getStateReport().getAt()), HexFormat.of().formatHex(hash));
  }

  private static HeartbeatRequest.Builder encode(Message.Heartbeat heartbeat) {
    return HeartbeatRequest.newBuilder()
        .setTerm(heartbeat.term())
        .setCommitIndex(heartbeat.commitIndex())
        .setRound(heartbeat.round())
        .setAcknowledged(encode(heartbeat.acknowledged()))
        .setCommitted(encode(heartbeat.committed()));
  }

  private static Message decode(HeartbeatRequest request) {
    return new Message.Heartbeat(
        request.getTerm(),
        request.getCommitIndex(),
        request.getRound(),
        decode(request.getAcknowledged()),
        decode(request.getCommitted()));
  }

  private static Message decode(PreVoteReply reply) {
    return reply.getConditional()
        ? new Message.ConditionalVote(reply.getTerm(), true)
        : new Message.PreVoteReply(reply.getTerm(), reply.getGranted());
  }

  private static Message decode(VoteReply reply) {
    return reply.getConditional()
        ? new Message.ConditionalVote(reply.getTerm(), false)
        : new Message.VoteReply(reply.getTerm(), reply.getGranted());
  }

  private static Message decode(Outdated request) {
    return new Message.Outdated(
        request.getTerm(), decode(request.getLast()), request.getNonce(), request.getRound());
  }

  private static Message decode(Confirmed confirmed) {
    return new Message.Confirmed(
        confirmed.getTerm(), confirmed.getNonce(), confirmed.getLastIndex());
  }

  private static Message decode(ReadIndexRequest request) {
    return new Message.ReadIndexRequest(request.getTerm(), request.getId(), request.getAsOfHlc());
  }

  private static Message decode(ReadIndexReply reply) {
    return new Message.ReadIndexReply(reply.getTerm(), reply.getId(), reply.getReadIndex());
  }

  private static Message decode(InstallSnapshot offer) {
    Membership membership = MembershipCodec.decode(offer.getMembership().asReadOnlyByteBuffer());
    EntryId lastIncluded = decode(offer.getLastIncluded());
    return new Message.InstallSnapshot(
        offer.getTerm(), new Snapshot(lastIncluded, membership, offer.getReference()));
  }

  private static Inbound append(Append append) {
    EntryId base = decode(append.getBase());
    // One copy of all: the view that protobuf gives is read-only, and Java computes a checksum of
    // such bytes by copying each record.
    ByteBuffer records = ByteBuffer.wrap(append.getRecords().toByteArray());
    EntryBatch entries = EntryCodec.split(records, base.index() + 1);
    return new Inbound(
        new Message.Append(append.getTerm(), base, entries.ids(), append.getCommitIndex()),
        entries);
  }

  /** One copy of all records, without gaps. */
  private static ByteString join(EntryBatch entries) {
    if (entries.records().isEmpty()) {
      return ByteString.EMPTY;
    }
    byte[] bytes = new byte[(int) entries.ids().totalStoredBytes()];
    int at = 0;
    for (ByteBuffer record : entries.records()) {
      int length = record.remaining();
      record.get(record.position(), bytes, at, length);
      at += length;
    }
    return UnsafeByteOperations.unsafeWrap(bytes);
  }

  private static dev.palisade.proto.raft.EntryId encode(EntryId id) {
    return dev.palisade.proto.raft.EntryId.newBuilder()
        .setIndex(id.index())
        .setTerm(id.term())
        .build();
  }

  private static EntryId decode(dev.palisade.proto.raft.EntryId id) {
    return new EntryId(id.getIndex(), id.getTerm());
  }
}
