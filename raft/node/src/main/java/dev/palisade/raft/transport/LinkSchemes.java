package dev.palisade.raft.transport;

import dev.palisade.raft.NodeId;
import dev.palisade.raft.transport.SchemeRules.Evidence;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gathers what {@link SchemeRules} needs for the links of a running node, and logs its advice.
 * Thread-safe.
 */
final class LinkSchemes {
  private static final Logger LOG = LoggerFactory.getLogger(LinkSchemes.class);

  /** A difference that ends sooner is a step of an orderly move. */
  private static final int ROUNDS_UNTIL_ADVICE = 20;

  private record Greeting(NodeId from, PeerScheme scheme) {}

  private record Advice(String text, long rounds) {}

  private final SchemeRules rules;

  /** By the stream that is still open, the oldest first. */
  private final SequencedMap<Object, Greeting> greetings = new LinkedHashMap<>();

  private final Map<NodeId, Advice> pending = new HashMap<>();
  private Map<NodeId, PeerScheme> listed = Map.of();

  LinkSchemes(SchemeRules rules) {
    this.rules = rules;
  }

  synchronized void list(Map<NodeId, PeerScheme> members) {
    listed = Map.copyOf(members);
    pending.keySet().retainAll(members.keySet());
  }

  synchronized void greeted(Object stream, NodeId from, PeerScheme scheme) {
    greetings.put(stream, new Greeting(from, scheme));
  }

  synchronized void ended(Object stream) {
    greetings.remove(stream);
  }

  /** Null if the node must not be dialled. */
  synchronized @Nullable PeerScheme choose(NodeId node, @Nullable PeerScheme seen) {
    return rules.choose(evidence(node, seen));
  }

  /** Call it for each member in each round of the links' timer. */
  synchronized void advise(NodeId node, String address, @Nullable PeerScheme seen) {
    String text = rules.advice(evidence(node, seen));
    Advice before = pending.remove(node);
    if (text == null) {
      return;
    }
    long rounds = before != null && before.text().equals(text) ? before.rounds() + 1 : 1;
    pending.put(node, new Advice(text, rounds));
    if (rounds == ROUNDS_UNTIL_ADVICE) {
      LOG.warn("the peers' move to TLS is incomplete: {} at {} {}", node, address, text);
    }
  }

  private Evidence evidence(NodeId node, @Nullable PeerScheme seen) {
    PeerScheme said =
        greetings.sequencedValues().reversed().stream()
            .filter(each -> each.from().equals(node))
            .map(Greeting::scheme)
            .findFirst()
            .orElse(null);
    return new Evidence(
        listed.getOrDefault(node, Objects.requireNonNullElse(said, rules.own())), said, seen);
  }
}
