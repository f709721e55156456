package dev.palisade.kv.activity;

import com.google.protobuf.ByteString;
import dev.palisade.proto.kv.ClientsResponse;
import dev.palisade.proto.kv.Contender;
import dev.palisade.proto.kv.HeldLock;
import dev.palisade.proto.kv.HoldersResponse;
import dev.palisade.proto.kv.LeaseClient;
import dev.palisade.proto.kv.Protection;
import dev.palisade.proto.kv.RefusedWrite;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Who holds the locks of a cluster, who waits, and who was refused.
 *
 * @param locks first those with the most waiters
 * @param clients by lease, who renewed it last
 * @param more whether there may be further locks or protected prefixes
 * @param missing a sentence for each node whose clients are not included
 */
public record ClusterLocks(
    List<HeldLock> locks,
    Map<Long, LeaseClient> clients,
    List<Protected> protections,
    boolean more,
    List<String> missing) {
  /** A node keeps so much of a name in a refusal. */
  private static final int KEPT_BYTES = 256;

  /** A protected prefix, with the last write that it or its fence refused. */
  public record Protected(Protection protection, @Nullable RefusedWrite lastRefused) {}

  /** The leases whose clients {@link #of} needs. */
  public static List<Long> leasesOf(HoldersResponse holders) {
    return holders.getLocksList().stream()
        .flatMap(lock -> lock.getContendersList().stream())
        .map(Contender::getLease)
        .toList();
  }

  public static ClusterLocks of(HoldersResponse holders, NodeAnswers<ClientsResponse> nodes) {
    Map<Long, LeaseClient> clients = new TreeMap<>();
    List<RefusedWrite> refusals = new ArrayList<>();
    for (ClientsResponse node : nodes.answers()) {
      refusals.addAll(node.getRefusalsList());
      for (LeaseClient each : node.getLeasesList()) {
        clients.merge(each.getLease(), each, (a, b) -> a.getAgeMillis() < b.getAgeMillis() ? a : b);
      }
    }
    refusals.sort(Comparator.comparingLong(RefusedWrite::getAgeMillis));
    return new ClusterLocks(
        holders.getLocksList().stream()
            .sorted(Comparator.comparingLong(lock -> -lock.getWaiting()))
            .toList(),
        clients,
        holders.getProtectionsList().stream().map(each -> withRefusal(each, refusals)).toList(),
        holders.getMore(),
        nodes.missing());
  }

  private static Protected withRefusal(Protection protection, List<RefusedWrite> newestFirst) {
    return new Protected(
        protection,
        newestFirst.stream().filter(write -> concerns(write, protection)).findFirst().orElse(null));
  }

  private static boolean concerns(RefusedWrite write, Protection protection) {
    ByteString by = write.getBy();
    ByteString lock = protection.getLockKey();
    return switch (write.getReason()) {
      case NO_TOKEN -> by.equals(kept(protection.getPrefix()));
      case TOKEN_NOT_LIVE -> lock.isEmpty() && by.equals(kept(protection.getFenceBytes()));
      case COMPARE_FAILED ->
          !lock.isEmpty()
              && write.getKey().startsWith(kept(protection.getPrefix()))
              && (by.equals(lock)
                  || by.startsWith(kept(lock.concat(ByteString.copyFromUtf8("/")))));
      case UNRECOGNIZED -> false;
    };
  }

  private static ByteString kept(ByteString name) {
    return name.substring(0, Math.min(name.size(), KEPT_BYTES));
  }
}
