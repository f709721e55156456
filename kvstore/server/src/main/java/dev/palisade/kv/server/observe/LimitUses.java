package dev.palisade.kv.server.observe;

import dev.palisade.kv.admin.NodeReadings;
import dev.palisade.kv.edge.Edge;
import dev.palisade.kv.edge.admission.Space;
import dev.palisade.kv.edge.observe.EdgeFigures;
import dev.palisade.kv.state.command.Usage;
import dev.palisade.proto.kv.LimitUse;
import dev.palisade.raft.Membership;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Lists all limits that can stay full: those of the state, of the cluster, and of this node. */
final class LimitUses {
  private static final String WHO = "'palisade auth holdings' shows who has them";

  private LimitUses() {}

  static List<LimitUse> all(Usage state, Membership members, NodeReadings node, Edge edge) {
    List<LimitUse> all = new ArrayList<>();
    for (Usage.Used each : state.limits()) {
      String name = each.limit().name().toLowerCase(Locale.ROOT).replace('_', '-');
      all.add(of(name, each.used(), each.most(), adviceFor(each.limit())));
    }
    all.add(
        of(
            "members",
            members.members().size(),
            Membership.MOST_MEMBERS,
            "remove learners that nobody needs"));
    all.add(
        of(
            "removed-members",
            members.retired().size(),
            Membership.MOST_RETIRED,
            "restore a backup into a new cluster"));
    String spread = "end some, or spread the clients over more nodes";
    all.add(of("watches", node.edge().watching().count(), spread));
    all.add(of("watch-key-bytes", node.edge().watching().keyBytes(), spread));
    all.add(of("waiting-calls", node.edge().waitingCalls(), "let fewer clients wait for locks"));
    all.add(
        of(
            "connections",
            node.traffic().connections(),
            "share one client in each process, or raise PALISADE_MEMORY or max-connections, and the limit of open files"));
    all.add(
        of(
            "open-calls",
            node.traffic().calls(),
            "let watches share streams, or raise PALISADE_MEMORY or max-open-calls"));
    if (edge.isHistoryCutShort()) {
      all.add(roomForHistory(edge.space().measured()));
    }
    return List.copyOf(all);
  }

  /** Listed only once it has cost revisions: most clusters write too slowly for it to matter. */
  private static LimitUse roomForHistory(Space.Measurement room) {
    return of(
        "history-room-bytes",
        room.state().usedBytes(),
        (long) (Space.TIGHT_FROM * room.quotaBytes()),
        "the history was cut short: make room on the disk or below max-state-bytes,"
            + " or compact it earlier, for example with a lower keep-seconds");
  }

  private static LimitUse of(String name, EdgeFigures.Share share, String advice) {
    return of(name, share.used(), share.limit(), advice);
  }

  private static LimitUse of(String name, long used, long limit, String advice) {
    return LimitUse.newBuilder()
        .setName(name)
        .setUsed(used)
        .setLimit(limit)
        .setAdvice(advice)
        .build();
  }

  private static String adviceFor(Usage.Limit limit) {
    return switch (limit) {
      case FENCES -> "release tokens that nobody uses, or run 'palisade fence delete'";
      case PREFIXES, PREFIX_BYTES -> "run 'palisade fence unprotect'";
      case SESSIONS -> "close clients that are done; " + WHO;
      case ANSWERS, ANSWER_BYTES -> "let clients acknowledge their answers; " + WHO;
      case LEASES -> "revoke leases, or run 'palisade auth end'; " + WHO;
      case PLACE_BYTES -> "release locks, or run 'palisade auth end'; " + WHO;
      case ROLES, PRINCIPALS, ROLE_BYTES -> "drop roles and principals that nobody uses";
      case QUOTAS -> "remove quotas that nobody needs";
    };
  }
}
