package dev.palisade.kv.edge.admission;

import java.util.ArrayList;
import java.util.List;

/** A connection without traffic that records why it was closed. */
final class SilentConnection extends Connection {
  final List<String> closed = new ArrayList<>();

  SilentConnection() {
    super(0);
  }

  @Override
  public void close(String why) {
    closed.add(why);
  }
}
