package dev.palisade.sim.client;

import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Query;
import dev.palisade.sim.oracle.Describe;

/** One operation that a simulated client runs. */
sealed interface ClientOperation {
  /**
   * @param value the value that it writes, unique in the run; empty if it writes none
   */
  record Write(Command command, String value) implements ClientOperation {}

  record Read(Query query) implements ClientOperation {}

  /** A stale read: any node may answer it from its own state. */
  record StaleRead(Query query) implements ClientOperation {}

  /** The kinds by which operations are counted. */
  enum Kind {
    PUT,
    DELETE,
    DELETE_RANGE,
    TRANSACTION,
    COMPACT,
    GRANT,
    RELEASE,
    DECLARE_EXTERNAL,
    PROTECT,
    UNPROTECT,
    OPEN_SESSION,
    KEEP_ALIVE,
    CLOSE_SESSION,
    READ,
    READ_AS_OF,
    STALE_READ
  }

  /** The kind under which it is counted. */
  default Kind kind() {
    return switch (this) {
      case StaleRead _ -> Kind.STALE_READ;
      case Read(Query.Get(_, Query.At.Newest _)) -> Kind.READ;
      case Read(Query.Range(_, Query.At.Newest _)), Read(Query.Txn _) -> Kind.READ;
      case Read(Query.Get _), Read(Query.Range _) -> Kind.READ_AS_OF;
      case Read(Query.CheckFence _),
          Read(Query.ListFences _),
          Read(Query.PastOfFence _),
          Read(Query.LastChange _) ->
          Kind.READ;
      case Write(var command, _) ->
          switch (command) {
            case Command.Put _ -> Kind.PUT;
            case Command.Delete delete ->
                isOfOneKey(delete.range()) ? Kind.DELETE : Kind.DELETE_RANGE;
            case Command.Txn _ -> Kind.TRANSACTION;
            case Command.Compact _ -> Kind.COMPACT;
            case Command.Grant _ -> Kind.GRANT;
            case Command.Release _ -> Kind.RELEASE;
            case Command.DeclareExternal _ -> Kind.DECLARE_EXTERNAL;
            case Command.Protect _, Command.ProtectByLock _, Command.ReplaceProtection _ ->
                Kind.PROTECT;
            case Command.Unprotect _ -> Kind.UNPROTECT;
            case Command.OpenSession _ -> Kind.OPEN_SESSION;
            case Command.CloseSession _, Command.ExpireSessions _ -> Kind.CLOSE_SESSION;
            case Command.NoteRefusals _,
                Command.Freeing _,
                Command.LeaseCommand _,
                Command.LockCommand _,
                Command.AccessCommand _,
                Command.ChangeAccessIf _,
                Command.QuotaCommand _ ->
                throw new IllegalStateException("SimClient never generates " + command);
          };
    };
  }

  /** Whether the range contains only one key; no other generated range looks like this. */
  static boolean isOfOneKey(Command.KeyRange range) {
    byte[] end = range.toExclusive();
    return end != null && end.length == range.from().length + 1;
  }

  /** A short description. */
  default String show() {
    return switch (this) {
      case Write(var command, _) -> Describe.of(command);
      case Read(var query) -> Describe.of(query);
      case StaleRead(var query) -> "stale " + Describe.of(query);
    };
  }
}
