package dev.palisade.cli.compare;

import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

/** Another system that Palisade can be compared with. */
enum Peer {
  etcd,
  zookeeper,
  rheakv;

  private static final String NONE = "none";

  /**
   * Peers by their names.
   *
   * @throws IllegalArgumentException when there is no such peer
   */
  static List<Peer> named(List<String> names) {
    if (names.equals(List.of(NONE))) {
      return List.of();
    }
    return names.stream().map(Peer::named).distinct().toList();
  }

  private static Peer named(String name) {
    return Arrays.stream(values())
        .filter(peer -> peer.name().equalsIgnoreCase(name.strip()))
        .findFirst()
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "unknown system '%s' in --peers; expected %s, or %s"
                        .formatted(name, all(), NONE)));
  }

  private static String all() {
    return Arrays.stream(values()).map(Peer::name).collect(Collectors.joining(", "));
  }
}
