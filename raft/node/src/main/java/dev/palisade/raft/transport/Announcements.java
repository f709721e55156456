package dev.palisade.raft.transport;

import dev.palisade.proto.raft.PeerFrame;
import dev.palisade.raft.NodeId;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * The short texts that the members tell each other about themselves. They travel with every beat,
 * in a field that older programs ignore, and are not stored. Thread-safe.
 */
public final class Announcements {
  private static final int MOST_CHARACTERS = 300;

  private final NodeId self;
  private final Predicate<NodeId> isPeer;
  private final Map<NodeId, String> texts = new ConcurrentHashMap<>();

  Announcements(NodeId self, Predicate<NodeId> isPeer) {
    this.self = self;
    this.isPeer = isPeer;
  }

  /**
   * Sets the text of this node. Connected peers have it within a fraction of a second.
   *
   * @throws IllegalArgumentException if it has more than 300 characters
   */
  public void announce(String text) {
    if (text.length() > MOST_CHARACTERS) {
      throw new IllegalArgumentException(
          "an announcement of %d characters exceeds %d; use a shorter one"
              .formatted(text.length(), MOST_CHARACTERS));
    }
    texts.put(self, text);
  }

  /** What this node or a peer announced last; empty if nothing since this node started. */
  public String of(NodeId node) {
    return texts.getOrDefault(node, "");
  }

  PeerFrame attachTo(PeerFrame beat) {
    String own = of(self);
    return own.isEmpty() ? beat : beat.toBuilder().setAnnouncement(own).build();
  }

  void received(NodeId from, PeerFrame beat) {
    String text = beat.getAnnouncement();
    if (text.length() <= MOST_CHARACTERS && !text.equals(of(from))) {
      texts.put(from, text);
      texts.keySet().removeIf(node -> !node.equals(self) && !isPeer.test(node));
    }
  }
}
