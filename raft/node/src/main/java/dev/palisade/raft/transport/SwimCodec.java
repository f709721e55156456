package dev.palisade.raft.transport;

import dev.palisade.proto.raft.SwimProbe;
import dev.palisade.proto.raft.SwimUpdate;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.detect.SwimMessage;
import dev.palisade.raft.detect.SwimMessage.State;
import dev.palisade.raft.detect.SwimMessage.Update;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Converts the probes in a beat. */
final class SwimCodec {
  private static final int PING = 0;
  private static final int PING_FOR = 1;
  private static final int ANSWER = 2;
  private static final int REFUSAL = 3;

  /** By their numbers on the wire. */
  private static final List<State> STATES = List.of(State.ALIVE, State.SUSPECT, State.DEAD);

  private SwimCodec() {}

  static SwimProbe encode(SwimMessage message) {
    SwimProbe.Builder wire = SwimProbe.newBuilder();
    switch (message) {
      case SwimMessage.Ping(var number, _) -> wire.setKind(PING).setNumber(number);
      case SwimMessage.PingFor(var number, var target, _) ->
          wire.setKind(PING_FOR).setNumber(number).setTarget(target.value());
      case SwimMessage.Answer(var number, _) -> wire.setKind(ANSWER).setNumber(number);
      case SwimMessage.Refusal(var number, _) -> wire.setKind(REFUSAL).setNumber(number);
    }
    for (Update update : message.updates()) {
      wire.addUpdates(
          SwimUpdate.newBuilder()
              .setMember(update.member().value())
              .setState(STATES.indexOf(update.state()))
              .setIncarnation(update.incarnation())
              .setBy(update.by().value()));
    }
    return wire.build();
  }

  /**
   * The message; empty if its kind is unknown.
   *
   * @throws IllegalArgumentException if it is too long or names an impossible node
   */
  static Optional<SwimMessage> decode(SwimProbe wire) {
    if (wire.getUpdatesCount() > SwimMessage.MOST_UPDATES) {
      throw new IllegalArgumentException("a probe with " + wire.getUpdatesCount() + " updates");
    }
    List<Update> updates = new ArrayList<>();
    for (SwimUpdate each : wire.getUpdatesList()) {
      if (each.getState() >= 0 && each.getState() < STATES.size()) {
        updates.add(
            new Update(
                new NodeId(each.getMember()),
                STATES.get(each.getState()),
                each.getIncarnation(),
                new NodeId(each.getBy())));
      }
    }
    long number = wire.getNumber();
    return switch (wire.getKind()) {
      case PING -> Optional.of(new SwimMessage.Ping(number, updates));
      case PING_FOR ->
          Optional.of(new SwimMessage.PingFor(number, new NodeId(wire.getTarget()), updates));
      case ANSWER -> Optional.of(new SwimMessage.Answer(number, updates));
      case REFUSAL -> Optional.of(new SwimMessage.Refusal(number, updates));
      default -> Optional.empty();
    };
  }
}
