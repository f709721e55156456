package dev.palisade.cli.etcd;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Where others reach a member. The default is localhost, but as in etcd, a member that listens on
 * 0.0.0.0 advertises an address of its machine.
 */
record AdvertisedUrls(FlagValue clients, FlagValue peers) {
  private static final String WILDCARD = "0.0.0.0";

  /**
   * @param listed the member's URLs in initial-cluster
   * @param defaultHost the address of the default route
   */
  static AdvertisedUrls of(
      GivenFlags given, List<String> listed, Supplier<Optional<String>> defaultHost) {
    String client =
        onWildcard(given.get("listen-client-urls", Translation.CLIENT_URL))
            .flatMap(url -> withHost(url, defaultHost))
            .orElse(Translation.CLIENT_URL);
    FlagValue peers = given.get("initial-advertise-peer-urls", Translation.PEER_URL);
    // etcd's sample file spells the default out.
    boolean isOpen =
        listed.isEmpty()
            ? !given.has("initial-advertise-peer-urls")
            : peers.text().equals(Translation.PEER_URL);
    String peer =
        onWildcard(given.get("listen-peer-urls", Translation.PEER_URL))
            .filter(_ -> isOpen)
            .flatMap(
                url ->
                    listed.isEmpty()
                        ? withHost(url, defaultHost)
                        : listed.stream().filter(each -> reaches(each, url)).findFirst())
            .orElse(peers.text());
    return new AdvertisedUrls(
        given.get("advertise-client-urls", client), new FlagValue(peer, peers.source()));
  }

  /** etcd sorts the URLs, and looks at the first. */
  private static Optional<String> onWildcard(FlagValue listen) {
    return listen.items().stream()
        .min(Comparator.naturalOrder())
        .filter(url -> url.matches("https?://0\\.0\\.0\\.0:[1-9]\\d*"));
  }

  private static Optional<String> withHost(String listen, Supplier<Optional<String>> host) {
    return host.get().map(found -> listen.replace(WILDCARD, found));
  }

  /** A copy of the flags on another machine must not claim to be the same member. */
  private static boolean reaches(String url, String listen) {
    String host = url.replaceFirst("^\\w+://(.+):\\d+$", "$1");
    return url.equals(listen.replace(WILDCARD, host)) && OwnAddresses.contain(host);
  }
}
