package dev.palisade.raft.replica.health;

import dev.palisade.raft.NodeId;
import dev.palisade.raft.core.Message;
import dev.palisade.raft.detect.Beat;
import dev.palisade.raft.detect.LinkErrors;
import dev.palisade.raft.replica.spi.SnapshotMessage;
import dev.palisade.raft.replica.spi.StateReport;
import dev.palisade.raft.replica.spi.TracedEntry;
import dev.palisade.raft.replica.spi.Transport;
import java.util.function.BooleanSupplier;

/**
 * The links of a replica and its detectors. They drop messages and beats while the node may not
 * take part. Everything else only follows messages that the replica has taken.
 */
public record HeldTransport(Transport links, BooleanSupplier takesPart) implements Transport {
  @Override
  public boolean isHeld() {
    return !takesPart.getAsBoolean();
  }

  @Override
  public void send(NodeId to, Message message) {
    if (!isHeld()) {
      links.send(to, message);
    }
  }

  @Override
  public void beat(NodeId to, Beat beat) {
    if (!isHeld()) {
      links.beat(to, beat);
    }
  }

  @Override
  public void ask(NodeId to, SnapshotMessage.Question question) {
    links.ask(to, question);
  }

  @Override
  public void answer(NodeId to, SnapshotMessage.Answer answer) {
    links.answer(to, answer);
  }

  @Override
  public void report(NodeId to, StateReport report) {
    links.report(to, report);
  }

  @Override
  public void trace(NodeId to, TracedEntry entry) {
    links.trace(to, entry);
  }

  @Override
  public LinkErrors errors(NodeId to) {
    return links.errors(to);
  }
}
