package dev.palisade.kv.server.port;

import dev.palisade.kv.access.Verb;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Who may call a method of gRPC, while roles are enforced. A method without a rule is refused. */
public enum MethodRule {
  /** Everybody who can connect: health checks. */
  EVERYBODY(null),
  /** Everybody who can connect, also without a certificate, because the request has a password. */
  LOGIN(null),
  /** Everybody, because the edge judges each operation and each watch. */
  BY_OPERATION(null),
  /** Every principal. */
  PRINCIPAL(null),
  MEMBER(Verb.MEMBER),
  SNAPSHOT(Verb.SNAPSHOT),
  ADMIN(Verb.ADMIN);

  private static final Map<String, MethodRule> RULES = new TreeMap<>();

  static {
    RULES.put("grpc.health.v1.Health", EVERYBODY);
    RULES.put("grpc.reflection.v1.ServerReflection", PRINCIPAL);
    put("palisade.kv.v1.", BY_OPERATION, "Kv", "Fences", "Sessions", "Watches");
    put("palisade.kv.v1.", BY_OPERATION, "Leases", "Locks", "Access", "Quotas");
    RULES.put("palisade.kv.v1.Node/Status", PRINCIPAL);
    RULES.put("palisade.kv.v1.Node/StateHash", PRINCIPAL);
    RULES.put("palisade.kv.v1.Node/TransferLeadership", MEMBER);
    RULES.put("palisade.kv.v1.Node/ChangeMembership", MEMBER);
    RULES.put("palisade.kv.v1.Diagnostics", ADMIN); // They show keys of other callers.
    RULES.put("palisade.kv.v1.Snapshots/Take", SNAPSHOT);
    RULES.put("palisade.kv.v1.Snapshots/Save", SNAPSHOT);

    // The services of etcd. Their port refuses strangers before the edge sees an operation.
    put("etcdserverpb.", BY_OPERATION, "KV", "Watch", "Lease");
    RULES.put("v3lockpb.Lock", BY_OPERATION);
    RULES.put("v3electionpb.Election", BY_OPERATION);
    RULES.put("etcdserverpb.Auth", PRINCIPAL); // The edge judges what these calls read and change.
    RULES.put("etcdserverpb.Auth/Authenticate", LOGIN);
    String cluster = "etcdserverpb.Cluster/";
    put(cluster, PRINCIPAL, "MemberList");
    put(cluster, MEMBER, "MemberAdd", "MemberRemove", "MemberUpdate", "MemberPromote");
    String maintenance = "etcdserverpb.Maintenance/";
    put(maintenance, PRINCIPAL, "Status", "Alarm");
    put(maintenance, MEMBER, "MoveLeader");
    put(maintenance, SNAPSHOT, "Snapshot");
    put(maintenance, ADMIN, "Defragment", "Hash", "HashKV", "Downgrade");
  }

  private static final Set<String> LASTING =
      Set.of(
          "palisade.kv.v1.Watches/Watch",
          "etcdserverpb.Watch/Watch",
          "etcdserverpb.Lease/LeaseKeepAlive",
          "v3lockpb.Lock/Lock",
          "v3electionpb.Election/Campaign",
          "v3electionpb.Election/Observe");

  private static final int MOST_BYTES_OF_A_NAME = 1 << 10;
  private static final int MOST_BYTES = 64 << 10;

  private final @Nullable Verb verb;

  MethodRule(@Nullable Verb verb) {
    this.verb = verb;
  }

  private static void put(String prefix, MethodRule rule, String... names) {
    for (String name : names) {
      RULES.put(prefix + name, rule);
    }
  }

  /** The rule of a method, or that of its whole service. */
  public static Optional<MethodRule> of(String fullMethodName) {
    MethodRule own = RULES.get(fullMethodName);
    String service = fullMethodName.substring(0, Math.max(0, fullMethodName.indexOf('/')));
    return Optional.ofNullable(own != null ? own : RULES.get(service));
  }

  /**
   * The longest request of a method in bytes. gRPC keeps a request while its call is open, and only
   * operations and watches are counted by the edge.
   */
  static int mostBytes(String fullMethodName) {
    if (fullMethodName.startsWith("grpc.")) {
      return MOST_BYTES_OF_A_NAME;
    }
    return of(fullMethodName).filter(BY_OPERATION::equals).isPresent()
        ? Integer.MAX_VALUE
        : MOST_BYTES;
  }

  /** Whether operators use this method to inspect or repair a node, rather than to reach data. */
  static boolean isForOperators(String fullMethodName) {
    return !fullMethodName.startsWith("grpc.")
        && of(fullMethodName).filter(rule -> rule != BY_OPERATION && rule != LOGIN).isPresent();
  }

  /** Whether a call may be silent for as long as its client watches, holds or waits. */
  static boolean isLasting(String fullMethodName) {
    return LASTING.contains(fullMethodName);
  }

  /** Whether its connection must be able to stay. The edge decides that for native operations. */
  static boolean needsSlot(String fullMethodName) {
    return isLasting(fullMethodName) || fullMethodName.equals("etcdserverpb.Lease/LeaseGrant");
  }

  /** The same rule, except that strangers do not reach the edge. */
  public MethodRule withoutStrangers() {
    return this == BY_OPERATION ? PRINCIPAL : this;
  }

  /** What a principal needs; null for nothing more. */
  @Nullable Verb verb() {
    return verb;
  }

  /** Whether it is an act of an administrator. */
  boolean isAdministration() {
    return verb != null;
  }
}
