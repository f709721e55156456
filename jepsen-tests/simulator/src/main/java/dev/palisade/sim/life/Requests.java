package dev.palisade.sim.life;

import com.google.protobuf.ByteString;
import dev.palisade.proto.kv.AccessCredential;
import dev.palisade.proto.kv.AccessPrincipal;
import dev.palisade.proto.kv.AccessRange;
import dev.palisade.proto.kv.AccessRole;
import dev.palisade.proto.kv.AccessRule;
import dev.palisade.proto.kv.AcquireRequest;
import dev.palisade.proto.kv.AwaitRequest;
import dev.palisade.proto.kv.ChangeAccessRequest;
import dev.palisade.proto.kv.CompactRequest;
import dev.palisade.proto.kv.DeleteRequest;
import dev.palisade.proto.kv.GrantLeaseRequest;
import dev.palisade.proto.kv.GrantRequest;
import dev.palisade.proto.kv.Guard;
import dev.palisade.proto.kv.OpenSessionRequest;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.PrincipalCredential;
import dev.palisade.proto.kv.PutRequest;
import dev.palisade.proto.kv.ReleaseRequest;
import dev.palisade.proto.kv.RenewLeasesRequest;
import dev.palisade.proto.kv.RevokeLeaseRequest;
import dev.palisade.proto.kv.TxnOperation;
import dev.palisade.proto.kv.TxnPut;
import dev.palisade.proto.kv.TxnRequest;
import java.util.List;

/** The operations that clients send in ordinary life. */
final class Requests {
  /** Nobody ever got this lease. */
  static final long NO_SUCH_LEASE = Long.MAX_VALUE;

  /** Of every lease. */
  static final long LEASE_MILLIS = 2_000;

  private static final String ROLE = "application";

  private Requests() {}

  static Operation put(String key, int valueBytes) {
    return op().setPut(newPut(key, valueBytes)).build();
  }

  /** Writes a key that ends with the lease. */
  static Operation put(String key, Guard token, long lease) {
    return op().setPut(newPut(key, 8).addGuards(token).setLease(lease)).build();
  }

  private static PutRequest.Builder newPut(String key, int valueBytes) {
    return PutRequest.newBuilder()
        .setKey(bytes(key))
        .setValue(ByteString.copyFrom(new byte[valueBytes]));
  }

  /** A transaction that is refused at its second put. */
  static Operation halfValidTxn(String key, String otherKey) {
    TxnPut.Builder valid = TxnPut.newBuilder().setKey(bytes(key));
    TxnPut.Builder invalid = TxnPut.newBuilder().setKey(bytes(otherKey)).setLease(NO_SUCH_LEASE);
    return op().setTxn(
            TxnRequest.newBuilder()
                .addSuccess(TxnOperation.newBuilder().setPut(valid))
                .addSuccess(TxnOperation.newBuilder().setPut(invalid)))
        .build();
  }

  /** Deletes a key, and asks for its value, so the answer is large. */
  static Operation take(String key) {
    return op().setDelete(DeleteRequest.newBuilder().setKey(bytes(key)).setReturnPrevious(true))
        .build();
  }

  static Operation deleteBelow(String prefix) {
    return op().setDelete(
            DeleteRequest.newBuilder().setKey(bytes(prefix)).setRangeEnd(bytes(prefix + "~")))
        .build();
  }

  static Operation compactAll() {
    return op().setCompact(CompactRequest.newBuilder().setKeep(1)).build();
  }

  static Operation grantLease() {
    return op().setGrantLease(GrantLeaseRequest.newBuilder().setTtlMillis(LEASE_MILLIS)).build();
  }

  static Operation renew(List<Long> leases) {
    return op().setRenewLeases(RenewLeasesRequest.newBuilder().addAllLeases(leases)).build();
  }

  static Operation revoke(long lease) {
    return op().setRevokeLease(RevokeLeaseRequest.newBuilder().setLease(lease)).build();
  }

  static Operation acquire(String lock, long lease, String holder) {
    return op().setAcquire(
            AcquireRequest.newBuilder().setLock(lock).setLease(lease).setHolder(holder))
        .build();
  }

  static Operation await(String lock, long ticket) {
    return op().setAwait(
            AwaitRequest.newBuilder().setLock(lock).setTicket(ticket).setAtMostMillis(1_000))
        .build();
  }

  /** Takes a fence until the parent ends. */
  static Operation grant(String fence, Guard parent) {
    return op().setGrant(
            GrantRequest.newBuilder().setFence(fence).setHolder(fence).setParent(parent))
        .build();
  }

  static Operation release(Guard token) {
    return op().setRelease(ReleaseRequest.newBuilder().setGuard(token)).build();
  }

  static Guard token(String fence, long token) {
    return Guard.newBuilder().setFence(fence).setToken(token).build();
  }

  static Operation openSessionForADay() {
    return op().setOpenSession(OpenSessionRequest.newBuilder().setTtlMillis(86_400_000)).build();
  }

  /** Defines the role of all principals but root. */
  static Operation putRole() {
    AccessRule.Builder rule =
        AccessRule.newBuilder()
            .addAllVerbs(List.of("read", "write", "lease", "fence.grant", "fence.release"))
            .setKeys(AccessRange.getDefaultInstance())
            .setFences(AccessRange.getDefaultInstance());
    return change(access().setPutRole(AccessRole.newBuilder().setName(ROLE).addRules(rule)));
  }

  static Operation giveRole(String principal) {
    String role = principal.equals(Operator.ROOT) ? "root" : ROLE;
    return change(
        access().setPutPrincipal(AccessPrincipal.newBuilder().setName(principal).addRoles(role)));
  }

  static Operation takeRoles(String principal) {
    return change(access().setPutPrincipal(AccessPrincipal.newBuilder().setName(principal)));
  }

  static Operation addCertificate(String principal) {
    return change(
        access()
            .setAddCredential(
                PrincipalCredential.newBuilder()
                    .setPrincipal(principal)
                    .setCredential(AccessCredential.newBuilder().setCertificate(principal))));
  }

  static Operation drop(String principal) {
    return change(access().setDropPrincipal(principal));
  }

  static Operation enforceRoles(boolean isEnforced) {
    return change(access().setEnforce(isEnforced));
  }

  private static ChangeAccessRequest.Builder access() {
    return ChangeAccessRequest.newBuilder();
  }

  private static Operation change(ChangeAccessRequest.Builder change) {
    return op().setChangeAccess(change).build();
  }

  private static Operation.Builder op() {
    return Operation.newBuilder();
  }

  private static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }
}
