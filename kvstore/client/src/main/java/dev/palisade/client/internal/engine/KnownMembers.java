package dev.palisade.client.internal.engine;

import dev.palisade.proto.kv.Member;
import dev.palisade.proto.kv.StatusResponse;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * The addresses of the members: first those in the client's settings, then those that the members
 * report. So the client still works after every node in its settings was replaced.
 */
final class KnownMembers {
  /** How often the client asks for the members. */
  private static final long REFRESH_NANOS = 10_000_000_000L;

  /** A question costs as much as several renewals, so an engine with all its spares asks less. */
  private static final long RARE_REFRESH_NANOS = 30_000_000_000L;

  private final EngineSettings settings;
  private final Timers timers;
  private final Streams streams;
  private List<String> named = List.of();

  /** The members' own names for the endpoints in the settings. */
  private final Map<String, String> aliases = new TreeMap<>();

  private int refreshes;
  private long nextRefreshNanos;
  private long prepareNanos;

  KnownMembers(EngineSettings settings, Timers timers, Streams streams) {
    this.settings = settings;
    this.timers = timers;
    this.streams = streams;
    nextRefreshNanos = timers.nanoTime();
    prepareNanos = nextRefreshNanos;
  }

  /** All known addresses. */
  Set<String> endpoints() {
    Set<String> all = new LinkedHashSet<>(named);
    all.addAll(settings.endpoints());
    return all;
  }

  /** A node reported these members; an empty list changes nothing. */
  void named(Collection<String> endpoints) {
    if (!endpoints.isEmpty()) {
      named = List.copyOf(endpoints);
    }
  }

  /** The leader may have failed, so connections that nobody needs yet must wait. */
  void prepareLater() {
    prepareNanos = timers.nanoTime() + LeaderTracker.RUSH_NANOS;
  }

  /** The next question comes at any time in the period after the rush. */
  void refreshLater(RandomGenerator random) {
    nextRefreshNanos =
        timers.nanoTime() + LeaderTracker.RUSH_NANOS + random.nextLong(REFRESH_NANOS);
  }

  /** The other members to which a connection is open. */
  List<String> connectedBeside(String endpoint) {
    return named.stream()
        .filter(each -> !each.equals(endpoint) && !each.equals(aliases.get(endpoint)))
        .filter(streams::isConnected)
        .toList();
  }

  /** Spare connections take turns: a firewall may drop one that stays idle, and tell nobody. */
  private String nextToAsk(String leader) {
    List<String> spares = settings.isFrugal() ? connectedBeside(leader) : List.of();
    int turn = refreshes++ % (spares.size() + 1);
    return turn == 0 ? leader : spares.get(turn - 1);
  }

  /** Asks for the members, unless the client did so a short while ago. */
  void refresh(String leader) {
    long now = timers.nanoTime();
    if (now - nextRefreshNanos < 0) {
      return;
    }
    boolean hasAllSpares =
        settings.isFrugal() && !named.isEmpty() && named.stream().allMatch(streams::isConnected);
    nextRefreshNanos = now + (hasAllSpares ? RARE_REFRESH_NANOS : REFRESH_NANOS);
    String asked = nextToAsk(leader);
    ask(asked, settings.isFrugal() && asked.equals(leader) && now - prepareNanos >= 0);
  }

  /** Asks the next node in turn, for a client that has no leader and needs none. */
  void refreshAtAnyNode() {
    List<String> all = List.copyOf(endpoints());
    ask(all.get(refreshes++ % all.size()), false);
  }

  private void ask(String asked, boolean connectsToAll) {
    streams.askStatus(
        asked,
        Math.max(settings.connectMillis(), REFRESH_NANOS / 1_000_000),
        new Streams.StatusListener() {
          @Override
          public void answered(StatusResponse status) {
            named(endpoints(status));
            for (Member member : status.getMembersList()) {
              if (member.getNode() == status.getNode() && settings.endpoints().contains(asked)) {
                aliases.put(asked, member.getClientEndpoint());
              }
            }
            if (connectsToAll) {
              // After a failover, all holders would connect within the same seconds.
              endpoints(status).forEach(streams::prepare);
            }
          }

          @Override
          public void failed(String reason) {
            // The client will ask again, or finds another leader.
          }
        });
  }

  static List<String> endpoints(StatusResponse status) {
    List<String> endpoints = new ArrayList<>();
    for (Member member : status.getMembersList()) {
      if (HostAndPort.isValid(member.getClientEndpoint())) {
        endpoints.add(member.getClientEndpoint());
      }
    }
    return endpoints;
  }
}
