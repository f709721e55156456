package dev.palisade.cli.top;

import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.base.LeaseId;
import dev.palisade.cli.nodes.NodeView;
import dev.palisade.cli.output.HlcText;
import dev.palisade.cli.output.Json;
import dev.palisade.cli.output.Table;
import dev.palisade.client.PalisadeClient;
import dev.palisade.kv.activity.ClusterLocks;
import dev.palisade.kv.activity.ClusterLocks.Protected;
import dev.palisade.kv.activity.NodeAnswers;
import dev.palisade.proto.kv.ClientName;
import dev.palisade.proto.kv.Contender;
import dev.palisade.proto.kv.HeldLock;
import dev.palisade.proto.kv.HoldersResponse;
import dev.palisade.proto.kv.LeaseClient;
import dev.palisade.proto.kv.Protection;
import dev.palisade.proto.kv.RefusedWrite;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;

/** Shows who holds locks, and who waits. */
@Command(
    name = "locks",
    description = {
      "Show who holds each lock or election, who waits, and who was refused below a protected prefix.",
      "",
      "It includes the locks of etcd's clients, begins with the longest queues, and needs the verb"
          + " admin. SINCE is the time of the grant, or for a lock of etcd that of the last write to"
          + " the client's key. CLIENT has renewed the lease last."
    })
final class TopLocks extends TopView {
  TopLocks(GlobalOptions options) {
    super(options);
  }

  @Override
  Screen look(PalisadeClient client) {
    List<String> members = AllMembers.of(NodeView.ask(client, options.endpoints()));
    HoldersResponse holders = NodeAnswers.ofAny(members, client.nodes()::holdersAsync);
    List<Long> leases = ClusterLocks.leasesOf(holders);
    ClusterLocks all =
        ClusterLocks.of(
            holders,
            NodeAnswers.ask(
                members, node -> client.nodes().clientsAsync(node, leases), AllMembers::why));
    StringBuilder text = new StringBuilder();
    all.missing().forEach(each -> text.append("incomplete: ").append(each).append('\n'));
    if (all.locks().isEmpty()) {
      text.append("nobody holds a lock or leads an election\n\n");
    }
    for (HeldLock lock : all.locks()) {
      text.append(heading(lock));
      text.append(contenders(lock, all)).append('\n'); // Not cut to fit: operators copy the leases.
    }
    if (!all.protections().isEmpty()) {
      text.append(options.fit(protections(all)));
    }
    text.append(all.more() ? "there may be more locks or protected prefixes\n" : "");
    return new Screen(
        text.toString(),
        Json.object()
            .put("locks", all.locks().stream().map(lock -> json(lock, all)).toList())
            .put("protections", all.protections().stream().map(TopLocks::json).toList())
            .put("more", all.more())
            .put("missing", all.missing()));
  }

  static String heading(HeldLock lock) {
    String blocked =
        lock.getBlockedBy().isEmpty()
            ? ""
            : " behind the key %s, which is not part of this lock; move that key, or rename the lock"
                .formatted(ClientText.of(lock.getBlockedBy()));
    return "%s (%s), %d waiting%s\n"
        .formatted(ClientText.of(lock.getName()), kindOf(lock), lock.getWaiting(), blocked);
  }

  private static Table contenders(HeldLock lock, ClusterLocks all) {
    Table table = new Table("STATE", "NAME", "SINCE", "LEASE", "HEX", "CLIENT", "LIBRARY");
    for (Contender each : lock.getContendersList()) {
      ClientName client =
          all.clients().getOrDefault(each.getLease(), LeaseClient.getDefaultInstance()).getCaller();
      table.row(
          each.getHolds() ? "holds" : "waits",
          ClientText.of(each.getName()),
          each.getSinceHlc() == 0
              ? "-"
              : ClientText.ago(System.currentTimeMillis() - (each.getSinceHlc() >>> 16)),
          each.getLease(),
          LeaseId.hexadecimal(each.getLease()),
          ClientText.of(client),
          ClientText.of(client.getLibraryBytes()));
    }
    return table;
  }

  private static Table protections(ClusterLocks all) {
    Table table = new Table("PROTECTED PREFIX", "BY", "LAST REFUSED", "KEY", "WHY");
    for (Protected each : all.protections()) {
      Protection protection = each.protection();
      String prefix = ClientText.of(protection.getPrefix());
      String by =
          protection.getLockKey().isEmpty()
              ? ClientText.of(protection.getFenceBytes())
              : "lock key " + ClientText.of(protection.getLockKey());
      RefusedWrite last = each.lastRefused();
      if (last == null) {
        table.row(prefix, by, "-", "-", "-");
      } else {
        table.row(
            prefix,
            by,
            ClientText.of(last.getCaller()) + ", " + ClientText.ago(last.getAgeMillis()),
            ClientText.of(last.getKey()),
            reasonOf(last));
      }
    }
    return table;
  }

  private static String kindOf(HeldLock lock) {
    return lock.getOfKeys() ? "etcd" : "native";
  }

  private static String reasonOf(RefusedWrite write) {
    return write.getReason().name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }

  private static Json json(HeldLock lock, ClusterLocks all) {
    return Json.object()
        .putBytes("name", lock.getName().toByteArray())
        .put("kind", kindOf(lock))
        .put("waiting", lock.getWaiting())
        .putBytes("blocked_by", lock.getBlockedBy().toByteArray())
        .put(
            "contenders",
            lock.getContendersList().stream()
                .map(each -> json(each, all.clients().get(each.getLease())))
                .toList());
  }

  private static Json json(Contender contender, @Nullable LeaseClient client) {
    return Json.object()
        .put("holds", contender.getHolds())
        .putBytes("name", contender.getName().toByteArray())
        .put("since", contender.getSinceHlc() == 0 ? null : HlcText.show(contender.getSinceHlc()))
        .put("lease", contender.getLease())
        .put("lease_hex", LeaseId.hexadecimal(contender.getLease()))
        .put("caller", client == null ? null : ClientText.json(client.getCaller()))
        .put("renewed_millis_ago", client == null ? null : client.getAgeMillis());
  }

  private static Json json(Protected prefix) {
    RefusedWrite last = prefix.lastRefused();
    return Json.object()
        .putBytes("prefix", prefix.protection().getPrefix().toByteArray())
        .put("fence", prefix.protection().getFence())
        .putBytes("lock_key", prefix.protection().getLockKey().toByteArray())
        .put("requires_revision", prefix.protection().getRequiresRevision())
        .put(
            "last_refused",
            last == null
                ? null
                : Json.object()
                    .put("caller", ClientText.json(last.getCaller()))
                    .putBytes("key", last.getKey().toByteArray())
                    .put("reason", reasonOf(last))
                    .put("age_millis", last.getAgeMillis()));
  }
}
