package dev.palisade.kv.server.config;

import dev.palisade.internal.tls.CertificateName;
import dev.palisade.kv.server.config.GivenSettings.Given;
import dev.palisade.raft.MemberAddress;
import dev.palisade.raft.MemberProfile;
import dev.palisade.raft.NodeId;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Reads a setting {@code members} that has names in place of ids. */
record MemberNames(GivenSettings settings) {
  /**
   * The same members with ids, which last until the bootstrap; nothing if they have ids already.
   */
  Map<ConfigKey, Given> placeholders() {
    Given members = settings.given().get(ConfigKey.MEMBERS);
    if (members == null
        || !members.value().strip().matches("(?s)[A-Za-z].*")
        || settings.given().containsKey(ConfigKey.NODE_ID)) {
      return Map.of();
    }
    if (settings.given().containsKey(ConfigKey.CLUSTER_ID)) {
      throw settings.wrong(ConfigKey.CLUSTER_ID, "must be left out, because members has names");
    }
    SecurityConfig security = new GivenSecurity(settings).config(ServerConfig.Audit.read(settings));
    TreeMap<String, MemberAddress> byName =
        settings.parsed(ConfigKey.MEMBERS, text -> parse(text, security));
    List<MemberEndpoints> all = new ArrayList<>();
    byName.values().forEach(each -> all.add(new MemberEndpoints(new NodeId(all.size() + 1), each)));
    MemberEndpoints own = all.get(byName.headMap(ownName(byName)).size());
    requireOnePort(own);
    return Map.of(
        ConfigKey.MEMBERS, new Given(MemberEndpoints.format(all), members.source()),
        ConfigKey.NODE_ID, new Given(Integer.toString(own.id().value()), "the default"),
        ConfigKey.CLUSTER_ID, new Given("1", "the default"));
  }

  private static TreeMap<String, MemberAddress> parse(String text, SecurityConfig security) {
    TreeMap<String, MemberAddress> byName = new TreeMap<>();
    for (String member :
        Stream.of(text.split(";", -1))
            .map(String::strip)
            .filter(each -> !each.isEmpty())
            .toList()) {
      String[] parts = member.split("\\s*[=,]\\s*", -1);
      if (parts.length != 3 || !parts[0].matches(CertificateName.MEMBER)) {
        throw new IllegalArgumentException(
            "has the member '"
                + member
                + "'; expected NAME=PEER_HOST:PORT,CLIENT_HOST:PORT, where a name is a letter and up to 63 letters, digits, dots, hyphens or underscores");
      }
      MemberProfile profile =
          new MemberProfile(
              parts[0],
              urlsOf(parts[1], security.hasPeerTls()),
              urlsOf(parts[2], security.hasClientTls()));
      if (byName.put(parts[0], MemberAddress.of(profile)) != null) {
        throw new IllegalArgumentException("names '" + parts[0] + "' twice");
      }
    }
    return byName;
  }

  private static List<String> urlsOf(String endpoint, boolean hasTls) {
    return List.of(
        (hasTls ? "https://" : "http://")
            + MemberEndpoints.show(MemberEndpoints.endpoint(endpoint)));
  }

  private String ownName(TreeMap<String, MemberAddress> byName) {
    String given = settings.text(ConfigKey.NAME);
    String name = given.isEmpty() ? hostName() : given;
    if (given.isEmpty() && !byName.containsKey(name)) {
      name = name.replaceFirst("\\..*", "");
    }
    if (!byName.containsKey(name)) {
      throw settings.wrong(
          ConfigKey.NAME,
          "makes this node '%s', which is not one of the members %s"
              .formatted(name, byName.keySet()));
    }
    return name;
  }

  private String hostName() {
    try {
      return InetAddress.getLocalHost().getHostName();
    } catch (UnknownHostException e) {
      throw settings.wrong(
          ConfigKey.NAME,
          "must be given, because the host's name does not resolve: " + e.getMessage());
    }
  }

  /** The clients of both APIs are sent to a named member's one address. */
  private void requireOnePort(MemberEndpoints own) {
    String etcd = settings.text(ConfigKey.LISTEN_ETCD);
    String port = ":" + own.clients().getPort();
    if (!etcd.isEmpty()
        && settings.text(ConfigKey.LISTEN_CLIENTS).isEmpty()
        && Stream.of(etcd.split(",", -1)).noneMatch(each -> each.strip().endsWith(port))) {
      throw settings.wrong(
          ConfigKey.LISTEN_ETCD,
          "lacks the port of %s, where a named member serves both APIs; behind NAT, set listen-clients=etcd"
              .formatted(own.address().client()));
    }
  }
}
