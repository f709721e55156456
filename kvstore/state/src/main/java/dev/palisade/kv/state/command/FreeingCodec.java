package dev.palisade.kv.state.command;

import java.util.ArrayList;
import java.util.List;

/** The bytes of the commands that free room, and of their outcomes. Stateless, thread-safe. */
final class FreeingCodec {
  // On disk: never renumber. Commands:
  static final int DELETE_FENCE = 60;
  static final int DROP_ANSWERS = 61;
  static final int END_IDLE_SESSIONS = 62;
  static final int END_HOLDINGS = 63;

  // Outcomes:
  static final int FENCE_DELETED = 60;
  static final int ANSWERS_DROPPED = 61;
  static final int HOLDINGS_ENDED = 62;
  static final int NO_ROOM = 63;

  private FreeingCodec() {}

  static void write(PayloadWriter writer, Command.Freeing command) {
    switch (command) {
      case Command.DeleteFence(var fence, var evenIfLive) -> {
        writer.number8(DELETE_FENCE);
        writer.text(fence);
        writer.bool(evenIfLive);
      }
      case Command.DropAnswers(var sessions) -> {
        writer.number8(DROP_ANSWERS);
        writer.varint(sessions.size());
        for (Command.Acknowledged each : sessions) {
          writer.varint(each.session());
          writer.varint(each.belowSequence());
        }
      }
      case Command.EndIdleSessions(var sessions, var unusedSinceIndex) -> {
        writer.number8(END_IDLE_SESSIONS);
        writer.varint(sessions.size());
        sessions.forEach(writer::varint);
        writer.varint(unusedSinceIndex);
      }
      case Command.EndHoldings(var principal) -> {
        writer.number8(END_HOLDINGS);
        writer.text(principal);
      }
    }
  }

  static Command readDropAnswers(PayloadReader reader) {
    int count = reader.count(2);
    List<Command.Acknowledged> sessions = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      sessions.add(new Command.Acknowledged(reader.varint(), reader.varint()));
    }
    return new Command.DropAnswers(List.copyOf(sessions));
  }

  static void write(PayloadWriter writer, Outcome.FenceDeleted deleted) {
    writer.number8(FENCE_DELETED);
    writer.bool(deleted.existed());
    writer.varint(deleted.revision());
  }

  static void write(PayloadWriter writer, Outcome.HoldingsEnded ended) {
    writer.number8(HOLDINGS_ENDED);
    writer.varint(ended.sessions());
    writer.varint(ended.leases());
    writer.varint(ended.leasesLeft());
  }
}
