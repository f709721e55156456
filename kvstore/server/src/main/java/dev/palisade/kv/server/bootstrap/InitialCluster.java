package dev.palisade.kv.server.bootstrap;

import dev.palisade.kv.server.config.ClusterSettings;
import dev.palisade.kv.server.config.MemberEndpoints;
import dev.palisade.raft.MemberAddress;
import dev.palisade.raft.MemberProfile;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * What etcd's flags say about a member and its first cluster.
 *
 * @param initialCluster {@code NAME=URL,NAME=URL}; only an empty node reads it
 * @param isExisting whether an empty node joins a cluster instead of founding one
 * @param advertisedPeerUrls of this member
 * @param clientUrls that this member advertises
 * @param forcesNew whether the member asks for a {@link ForcedCluster}
 */
public record InitialCluster(
    String name,
    String initialCluster,
    boolean isExisting,
    String token,
    List<String> advertisedPeerUrls,
    List<String> clientUrls,
    boolean forcesNew) {
  /** How a member returns that has lost its data, or was removed. */
  public static final String STEPS_TO_RETURN =
      "To bring it back as a new member: if 'etcdctl member list' shows it, run 'etcdctl member remove ID'; run 'etcdctl member add NAME --peer-urls=URL'; then start it on an empty data folder with the initial-cluster that this prints, and with --initial-cluster-state=existing. Under 'palisade server', that is 'palisade member remove NAME', 'palisade member add --voter URL' and --join=true. With replace-lost-members=true on all nodes, a member that is still listed needs only an empty folder";

  /** What to do when the peers refuse a node without its data. */
  public static final String AFTER_REFUSAL =
      "If its data still exists, correct data-dir or mount the volume. "
          + STEPS_TO_RETURN
          + ". To found another cluster instead, stop all old members first";

  /** Without {@code force-new-cluster}. */
  public InitialCluster(
      String name,
      String initialCluster,
      boolean isExisting,
      String token,
      List<String> advertisedPeerUrls,
      List<String> clientUrls) {
    this(name, initialCluster, isExisting, token, advertisedPeerUrls, clientUrls, false);
  }

  /** The same as these settings of {@code palisade server} say, whose members all have names. */
  public static InitialCluster of(ClusterSettings cluster) {
    MemberProfile own = Objects.requireNonNull(cluster.own().address().profile());
    String all =
        cluster.members().stream()
            .map(each -> Objects.requireNonNull(each.address().profile()))
            .map(each -> each.name() + "=" + each.peerUrls().getFirst())
            .collect(Collectors.joining(","));
    return new InitialCluster(
        own.name(), all, cluster.joins(), "", own.peerUrls(), own.clientUrls());
  }

  /** This member with these peer URLs. */
  public MemberAddress ownAt(List<String> peerUrls) {
    return MemberAddress.of(new MemberProfile(name, peerUrls, clientUrls));
  }

  /** Fails unless a node with an empty folder can use these flags. */
  public void requireFitForEmptyFolder() {
    var _ = self();
    var _ = members();
  }

  /** The members, numbered in the order of their names. */
  Membership members() {
    List<MemberEndpoints> members = new ArrayList<>();
    TreeMap<NodeId, MemberAddress> addresses = new TreeMap<>();
    TreeMap<String, TreeSet<String>> urls = urlsByName();
    try {
      urls.forEach(
          (member, its) ->
              members.add(
                  new MemberEndpoints(
                      new NodeId(members.size() + 1),
                      MemberAddress.of(new MemberProfile(member, List.copyOf(its), List.of())))));
      // The same checks as for the setting members.
      MemberEndpoints.parseAll(MemberEndpoints.format(members))
          .forEach(each -> addresses.put(each.id(), each.address()));
    } catch (IllegalArgumentException e) {
      throw wrong("is invalid: " + e.getMessage());
    }
    return Membership.ofVoters(List.copyOf(addresses.keySet())).withAddresses(addresses);
  }

  /** This node among the {@link #members}. */
  NodeId self() {
    TreeMap<String, TreeSet<String>> urls = urlsByName();
    TreeSet<String> own = urls.get(name);
    if (own == null) {
      throw wrong("has no member '" + name + "'; add it, or correct the flag name");
    }
    if (Collections.disjoint(own, advertisedPeerUrls)
        && Collections.disjoint(resolved(own), resolved(advertisedPeerUrls))) {
      throw wrong(
          "gives '%s' the URLs %s, but initial-advertise-peer-urls has %s; make them equal"
              .formatted(name, own, advertisedPeerUrls));
    }
    return new NodeId(urls.headMap(name).size() + 1);
  }

  private TreeMap<String, TreeSet<String>> urlsByName() {
    TreeMap<String, TreeSet<String>> urls = new TreeMap<>();
    for (String entry : initialCluster.split(",", -1)) {
      int equals = entry.indexOf('=');
      if (equals >= 0) {
        urls.computeIfAbsent(entry.substring(0, equals).strip(), _ -> new TreeSet<>())
            .add(entry.substring(equals + 1).strip());
      } else if (!entry.isBlank()) {
        throw wrong("has the entry '" + entry + "'; expected NAME=URL");
      }
    }
    return urls;
  }

  /** As in etcd, a name stands for its address. */
  private static List<InetSocketAddress> resolved(Collection<String> urls) {
    return urls.stream()
        .map(MemberProfile::endpointOf)
        .filter(Objects::nonNull)
        .map(MemberEndpoints::endpoint)
        .map(each -> new InetSocketAddress(each.getHostString(), each.getPort()))
        .toList();
  }

  private IllegalArgumentException wrong(String why) {
    return new IllegalArgumentException("initial-cluster '" + initialCluster + "' " + why);
  }
}
