package dev.palisade.kv.server.config;

import dev.palisade.raft.Endpoint;
import dev.palisade.raft.MemberAddress;
import dev.palisade.raft.MemberProfile;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** A member of the cluster and where others reach it, as the setting {@code members} has it. */
public record MemberEndpoints(NodeId id, MemberAddress address) {
  /** The text that {@link #parseAll} takes. */
  public static String format(List<MemberEndpoints> members) {
    return members.stream().map(MemberEndpoints::text).collect(Collectors.joining(";"));
  }

  /**
   * Parses members separated by semicolons, each as {@link #parse} takes it; ascending by id.
   *
   * @throws IllegalArgumentException if one is invalid, or two have the same id or address
   */
  public static List<MemberEndpoints> parseAll(String text) {
    List<MemberEndpoints> members = new ArrayList<>();
    for (String each : text.split(";")) {
      members.add(parse(each.trim()));
    }
    if (members.size() > Membership.MOST_MEMBERS) {
      throw new IllegalArgumentException(
          "names %d members; a cluster has at most %d"
              .formatted(members.size(), Membership.MOST_MEMBERS));
    }
    members.sort((left, right) -> left.id().compareTo(right.id()));
    for (int i = 1; i < members.size(); i++) {
      if (members.get(i).id().equals(members.get(i - 1).id())) {
        throw new IllegalArgumentException("names " + members.get(i).id() + " twice");
      }
    }
    requireApart(members);
    return List.copyOf(members);
  }

  /**
   * Two nodes cannot have the same address, and a node needs different addresses for peers and
   * clients.
   */
  private static void requireApart(List<MemberEndpoints> members) {
    for (int i = 0; i < members.size(); i++) {
      MemberEndpoints member = members.get(i);
      if (member.address().isOne()) {
        throw new IllegalArgumentException(
            "gives peers and clients of %s one address, %s; a node needs two ports"
                .formatted(member.id(), member.address.peer()));
      }
      for (MemberEndpoints other : members.subList(0, i)) {
        if (member.address().overlaps(other.address())) {
          throw new IllegalArgumentException(
              "gives %s and %s the same address".formatted(other.id(), member.id()));
        }
      }
    }
  }

  /**
   * Parses {@code 1=host:port,host:port}: id, endpoint for peers, endpoint for clients. Or a named
   * member, {@code 1=name,URL URL,URL URL}: id, name as in the query of a URL, peer URLs, client
   * URLs.
   */
  static MemberEndpoints parse(String text) {
    int equals = text.indexOf('=');
    String[] endpoints = text.substring(equals + 1).split(",", -1);
    if (equals > 0 && endpoints.length == 3 && endpoints[1].contains("://")) {
      String name = URLDecoder.decode(endpoints[0].strip(), StandardCharsets.UTF_8);
      return new MemberEndpoints(
          new NodeId(id(text, text.substring(0, equals).strip())),
          named(name, urls(endpoints[1]), urls(endpoints[2])));
    }
    if (equals < 1 || endpoints.length != 2) {
      throw new IllegalArgumentException(
          "member '" + text + "' is not of the form ID=PEER_HOST:PORT,CLIENT_HOST:PORT");
    }
    return new MemberEndpoints(
        new NodeId(id(text, text.substring(0, equals).strip())),
        new MemberAddress(
            show(endpoint(text, endpoints[0].strip())),
            show(endpoint(text, endpoints[1].strip()))));
  }

  /** Whether it has a name and URLs, and serves all clients at its client URLs. */
  public boolean isNamed() {
    return address.profile() != null;
  }

  /** Where the other nodes reach it. */
  public InetSocketAddress peers() {
    return endpoint(address.peer());
  }

  /**
   * Where clients reach it. The port is 0 if its client URLs have only that port, or Unix sockets.
   *
   * @throws IllegalArgumentException for a named member without a client URL
   */
  public InetSocketAddress clients() {
    if (address.client().isEmpty()
        && address.profile() instanceof MemberProfile profile
        && profile.clientUrls().stream()
            .anyMatch(url -> url.matches("unixs?://.+|https?://.+:0"))) {
      return InetSocketAddress.createUnresolved(peers().getHostString(), 0);
    }
    if (address.client().isEmpty()) {
      throw new IllegalArgumentException(
          id
              + " has no client URL in members; give it one of the form http://HOST:PORT or https://HOST:PORT");
    }
    return endpoint(address.client());
  }

  private String text() {
    MemberProfile profile = address.profile();
    return profile == null
        ? id.value() + "=" + address.peer() + "," + address.client()
        : id.value()
            + "="
            + String.join(
                ",",
                URLEncoder.encode(profile.name(), StandardCharsets.UTF_8),
                String.join(" ", profile.peerUrls()),
                String.join(" ", profile.clientUrls()));
  }

  /** If native clients can dial none of the client URLs, they go to the host for peers. */
  private static MemberAddress named(String name, List<String> peerUrls, List<String> clientUrls) {
    MemberAddress address = MemberAddress.of(new MemberProfile(name, peerUrls, clientUrls));
    if (!address.client().isEmpty()) {
      return address;
    }
    List<String> dialable = clientUrls.stream().map(PortUrl::dialable).toList();
    String client = MemberAddress.of(new MemberProfile(name, peerUrls, dialable)).client();
    return new MemberAddress(address.peer(), client, address.profile());
  }

  private static List<String> urls(String text) {
    return text.isBlank() ? List.of() : List.of(text.strip().split(" +"));
  }

  public static String show(InetSocketAddress endpoint) {
    return endpoint.getHostString() + ":" + endpoint.getPort();
  }

  private static InetSocketAddress endpoint(String member, String text) {
    try {
      return endpoint(text);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("member '" + member + "': " + e.getMessage(), e);
    }
  }

  /**
   * Parses one endpoint, {@code HOST:PORT}, without resolving its host.
   *
   * @throws IllegalArgumentException if it is not of this form; the message says why
   */
  public static InetSocketAddress endpoint(String text) {
    Endpoint endpoint = Endpoint.parse(text);
    return InetSocketAddress.createUnresolved(endpoint.host(), endpoint.port());
  }

  private static int id(String member, String text) {
    int id;
    try {
      id = Integer.parseInt(text);
    } catch (NumberFormatException e) {
      id = 0;
    }
    if (id < 1) {
      throw new IllegalArgumentException(
          "member '%s': '%s' is not a node id; expected a number from 1 to %d"
              .formatted(member, text, Integer.MAX_VALUE));
    }
    return id;
  }
}
