package dev.palisade.sim.client;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Command.KeyRange;
import dev.palisade.kv.state.command.Dialect;
import dev.palisade.kv.state.command.LockKeys;
import dev.palisade.kv.state.command.Protector;
import dev.palisade.kv.state.command.Query;
import dev.palisade.kv.state.command.RangeQuery;
import dev.palisade.kv.state.store.Store;
import dev.palisade.proto.kv.CompactRequest;
import dev.palisade.proto.kv.Consistency;
import dev.palisade.proto.kv.DeclareExternalRequest;
import dev.palisade.proto.kv.DeleteRequest;
import dev.palisade.proto.kv.GetRequest;
import dev.palisade.proto.kv.GrantRequest;
import dev.palisade.proto.kv.Guard;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.ProtectRequest;
import dev.palisade.proto.kv.PutRequest;
import dev.palisade.proto.kv.RangeRequest;
import dev.palisade.proto.kv.ReleaseRequest;
import dev.palisade.proto.kv.UnprotectRequest;
import java.util.List;

/** Converts the operations of clients to the wire format. */
final class WireRequests {
  private static final ByteString END_OF_KEYS = ByteString.copyFrom(new byte[] {0});

  private WireRequests() {}

  static void fill(ClientOperation wanted, Operation.Builder operation) {
    switch (wanted) {
      case ClientOperation.Write(var command, _) -> write(command, operation);
      case ClientOperation.Read(var query) -> read(query, Consistency.LINEARIZABLE, operation);
      case ClientOperation.StaleRead(var query) -> read(query, Consistency.STALE, operation);
    }
  }

  private static void write(Command command, Operation.Builder operation) {
    switch (command) {
      case Command.Put put ->
          operation.setPut(
              PutRequest.newBuilder()
                  .setKey(bytes(put.key()))
                  .setValue(bytes(put.value()))
                  .addAllGuards(guards(put.guards()))
                  .setReturnPrevious(put.returnPrevious()));
      case Command.Delete delete ->
          operation.setDelete(
              DeleteRequest.newBuilder()
                  .setKey(bytes(delete.range().from()))
                  .setRangeEnd(end(delete.range()))
                  .addAllGuards(guards(delete.guards()))
                  .setReturnPrevious(delete.returnPrevious()));
      case Command.Txn(var root, var guards, var dialect, var endLease) ->
          operation.setTxn(
              WireWholeRequests.txn(root)
                  .setWhole(dialect == Dialect.WHOLE)
                  .setEndLease(endLease)
                  .addAllGuards(guards(guards)));
      case Command.ProtectByLock(var prefix, var lock) when lock.requiresRevision() ->
          operation.setProtect(
              ProtectRequest.newBuilder()
                  .setPrefix(bytes(prefix))
                  .setRevisionLockKey(bytes(lock.key())));
      case Command.ProtectByLock(var prefix, var lock) ->
          operation.setProtect(
              ProtectRequest.newBuilder().setPrefix(bytes(prefix)).setLockKey(bytes(lock.key())));
      case Command.Compact(var revision) ->
          operation.setCompact(CompactRequest.newBuilder().setRevision(revision));
      case Command.OpenSession _, Command.CloseSession _, Command.ExpireSessions _ ->
          throw new IllegalStateException("the client manages sessions by itself: " + command);
      case Command.NoteRefusals _,
          Command.Freeing _,
          Command.LeaseCommand _,
          Command.LockCommand _,
          Command.AccessCommand _,
          Command.ChangeAccessIf _,
          Command.QuotaCommand _ ->
          throw new IllegalStateException("SimClient never generates " + command);
      case Command.Grant _,
          Command.Release _,
          Command.DeclareExternal _,
          Command.Protect _,
          Command.ReplaceProtection _,
          Command.Unprotect _ ->
          fence(command, operation);
    }
  }

  private static void fence(Command command, Operation.Builder operation) {
    switch (command) {
      case Command.Grant(var fence, var holder, var onlyIfFree, _, var force) ->
          operation.setGrant(
              GrantRequest.newBuilder()
                  .setFence(fence)
                  .setHolder(holder)
                  .setOnlyIfFree(onlyIfFree)
                  .setForce(force));
      case Command.Release(var guard) ->
          operation.setRelease(ReleaseRequest.newBuilder().setGuard(guard(guard)));
      case Command.DeclareExternal(var fence, var mark) ->
          operation.setDeclareExternal(
              DeclareExternalRequest.newBuilder().setFence(fence).setMark(mark));
      case Command.Protect(var prefix, var fence) ->
          operation.setProtect(
              ProtectRequest.newBuilder().setPrefix(bytes(prefix)).setFence(fence));
      case Command.ReplaceProtection(var prefix, var by, var guards) -> {
        ProtectRequest.Builder replace =
            operation
                .getProtectBuilder()
                .setPrefix(bytes(prefix))
                .setReplace(true)
                .addAllGuards(guards(guards));
        switch (by) {
          case Protector.Fence(var fence) -> replace.setFence(fence);
          case LockKeys lock -> replace.setLockKey(bytes(lock.key()));
        }
      }
      case Command.Unprotect(var prefix, var guards) ->
          operation.setUnprotect(
              UnprotectRequest.newBuilder().setPrefix(bytes(prefix)).addAllGuards(guards(guards)));
      default -> throw new IllegalStateException("not a command about a fence: " + command);
    }
  }

  private static void read(Query query, Consistency consistency, Operation.Builder operation) {
    switch (query) {
      case Query.Get(var key, var at) ->
          operation.setGet(
              GetRequest.newBuilder()
                  .setKey(bytes(key))
                  .setConsistency(consistency)
                  .setAtRevision(revision(at))
                  .setAtHlc(query.asOfHlc()));
      case Query.Range(var range, var at) when range.isPage() ->
          operation.setRange(
              RangeRequest.newBuilder()
                  .setKey(bytes(range.keys().from()))
                  .setRangeEnd(end(range.keys()))
                  .setLimit(range.limit())
                  .setDescending(range.direction() == Store.Direction.DESCENDING)
                  .setKeysOnly(range.shape() == RangeQuery.Shape.KEYS)
                  .setCountOnly(range.shape() == RangeQuery.Shape.COUNT)
                  .setConsistency(consistency)
                  .setAtRevision(revision(at))
                  .setAtHlc(query.asOfHlc()));
      case Query.Range(var range, var at) ->
          operation.setRange(
              WireWholeRequests.range(range)
                  .setConsistency(consistency)
                  .setAtRevision(revision(at))
                  .setAtHlc(query.asOfHlc()));
      case Query.Txn(var root) ->
          operation.setTxn(WireWholeRequests.txn(root).setWhole(true).setRead(consistency));
      case Query.CheckFence _, Query.ListFences _, Query.PastOfFence _, Query.LastChange _ ->
          throw new IllegalStateException("simulated clients do not send this query: " + query);
    }
  }

  static long revision(Query.At at) {
    return at instanceof Query.At.Revision(var revision) ? revision : 0;
  }

  private static List<Guard> guards(List<Command.Guard> guards) {
    return guards.isEmpty() ? List.of() : guards.stream().map(WireRequests::guard).toList();
  }

  static Guard guard(Command.Guard guard) {
    return Guard.newBuilder().setFence(guard.fence()).setToken(guard.token()).build();
  }

  /** Empty for a single key. */
  static ByteString end(KeyRange range) {
    byte[] to = range.toExclusive();
    if (to == null) {
      return END_OF_KEYS;
    }
    return ClientOperation.isOfOneKey(range) ? ByteString.EMPTY : bytes(to);
  }

  static ByteString bytes(byte[] bytes) {
    return UnsafeByteOperations.unsafeWrap(bytes);
  }
}
