package dev.palisade.kv.etcd.gateway;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The gRPC method behind each path of the gateway. */
final class MethodPaths {
  /** A line with one word names a service. Other lines have a path and a method of that service. */
  private static final String TABLE =
      """
      etcdserverpb.KV
      kv/range Range
      kv/put Put
      kv/deleterange DeleteRange
      kv/txn Txn
      kv/compaction Compact
      etcdserverpb.Watch
      watch Watch
      etcdserverpb.Lease
      lease/grant LeaseGrant
      lease/revoke LeaseRevoke
      lease/keepalive LeaseKeepAlive
      lease/timetolive LeaseTimeToLive
      lease/leases LeaseLeases
      kv/lease/revoke LeaseRevoke
      kv/lease/timetolive LeaseTimeToLive
      kv/lease/leases LeaseLeases
      etcdserverpb.Cluster
      cluster/member/add MemberAdd
      cluster/member/remove MemberRemove
      cluster/member/update MemberUpdate
      cluster/member/list MemberList
      cluster/member/promote MemberPromote
      etcdserverpb.Maintenance
      maintenance/alarm Alarm
      maintenance/status Status
      maintenance/defragment Defragment
      maintenance/hash Hash
      maintenance/hashkv HashKV
      maintenance/snapshot Snapshot
      maintenance/transfer-leadership MoveLeader
      maintenance/downgrade Downgrade
      etcdserverpb.Auth
      auth/enable AuthEnable
      auth/disable AuthDisable
      auth/status AuthStatus
      auth/authenticate Authenticate
      auth/user/add UserAdd
      auth/user/get UserGet
      auth/user/list UserList
      auth/user/delete UserDelete
      auth/user/changepw UserChangePassword
      auth/user/grant UserGrantRole
      auth/user/revoke UserRevokeRole
      auth/role/add RoleAdd
      auth/role/get RoleGet
      auth/role/list RoleList
      auth/role/delete RoleDelete
      auth/role/grant RoleGrantPermission
      auth/role/revoke RoleRevokePermission
      v3lockpb.Lock
      lock/lock Lock
      lock/unlock Unlock
      v3electionpb.Election
      election/campaign Campaign
      election/proclaim Proclaim
      election/leader Leader
      election/observe Observe
      election/resign Resign
      """;

  private static final Map<String, String> METHODS = methods();

  private MethodPaths() {}

  /** The full name of the method; null if there is no such path. */
  static @Nullable String methodOf(String path) {
    return METHODS.get(path);
  }

  /** The full names of the methods, by path. */
  static Map<String, String> methods() {
    Map<String, String> methods = new HashMap<>();
    String service = "";
    for (String line : TABLE.lines().toList()) {
      String[] words = line.split(" ", -1);
      if (words.length == 1) {
        service = words[0];
      } else {
        methods.put("/v3/" + words[0], service + "/" + words[1]);
        methods.put("/v3beta/" + words[0], service + "/" + words[1]);
      }
    }
    return Map.copyOf(methods);
  }
}
