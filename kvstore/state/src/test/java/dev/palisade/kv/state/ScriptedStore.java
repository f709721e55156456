package dev.palisade.kv.state;

import dev.palisade.golden.Command;
import dev.palisade.golden.ScriptedWorld;
import dev.palisade.kv.state.codec.RequestCodec;
import dev.palisade.kv.state.command.Bounds;
import dev.palisade.kv.state.command.Command.CloseSession;
import dev.palisade.kv.state.command.Command.Compact;
import dev.palisade.kv.state.command.Command.DeclareExternal;
import dev.palisade.kv.state.command.Command.Delete;
import dev.palisade.kv.state.command.Command.ExpireSessions;
import dev.palisade.kv.state.command.Command.Grant;
import dev.palisade.kv.state.command.Command.Guard;
import dev.palisade.kv.state.command.Command.KeyRange;
import dev.palisade.kv.state.command.Command.OpenSession;
import dev.palisade.kv.state.command.Command.Protect;
import dev.palisade.kv.state.command.Command.Put;
import dev.palisade.kv.state.command.Command.Release;
import dev.palisade.kv.state.command.Command.RemoveQuota;
import dev.palisade.kv.state.command.Command.SetQuota;
import dev.palisade.kv.state.command.Command.Unprotect;
import dev.palisade.kv.state.command.Query;
import dev.palisade.kv.state.command.RangeQuery;
import dev.palisade.kv.state.command.Request;
import dev.palisade.kv.state.store.Continuation;
import dev.palisade.kv.state.store.MemoryStore;
import dev.palisade.kv.state.store.Store;
import dev.palisade.raft.Entry;
import dev.palisade.raft.EntryId;
import dev.palisade.raft.EntryKind;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The world of the golden scripts: one replica of the store over memory. Each write is an entry of
 * its log, a second after the one before. The README beside the scripts explains the commands.
 */
final class ScriptedStore implements ScriptedWorld {
  private Bounds bounds = Bounds.STANDARD;
  private Store beginning = new MemoryStore();
  private Store store = new MemoryStore();
  private KvStateMachine machine = new KvStateMachine(store);
  private final List<Entry> log = new ArrayList<>();
  private @Nullable Store saved;
  private long term = 1;
  private long nowMillis = ScriptTime.NOON_MILLIS;

  @Override
  public String run(Command command) {
    return switch (command.name()) {
      case "limits" -> limits(command);
      case "put" -> {
        byte[] key = bytes(command.nextArgument("a key"));
        byte[] value = bytes(command.nextArgument("a value"));
        long lease = command.intOption("lease", 0);
        yield write(
            command, new Put(key, value, fences(command), flag(command, "previous"), lease));
      }
      case "del" -> {
        KeyRange range = range(command);
        yield write(command, new Delete(range, fences(command), flag(command, "previous")));
      }
      case "txn" -> write(command, TxnWords.parse(command.remainingArguments(), fences(command)));
      case "compact" -> write(command, new Compact(command.nextInt("a revision")));
      case "get" -> read(new Query.Get(bytes(command.nextArgument("a key")), at(command)));
      case "range" -> {
        RangeQuery query =
            new RangeQuery(
                range(command),
                command.intOption("limit", 100),
                Store.Direction.ASCENDING,
                RangeQuery.Shape.PAIRS);
        yield read(new Query.Range(query, at(command)));
      }
      case "watch" -> {
        KeyRange range = range(command);
        yield ScriptedWatch.of(machine, range, command.intOption("from", 1));
      }
      case "fence" -> fence(command, command.nextArgument("what to do"));
      case "quota" -> quota(command, command.nextArgument("what to do"));
      case "session" -> session(command, command.nextArgument("what to do"));
      case "lease" -> {
        String what = command.nextArgument("what to do");
        yield what.equals("show")
            ? OwnershipWords.lease(machine.ownership(), command.nextInt("a lease"))
            : write(command, OwnershipWords.lease(command, what, term));
      }
      case "lock" -> {
        String what = command.nextArgument("what to do");
        yield what.equals("show")
            ? OwnershipWords.places(machine.ownership(), command.nextArgument("a lock"))
            : write(command, OwnershipWords.lock(command, what));
      }
      case "election" -> "the leader of term " + ++term + " gives every lease its time again";
      case "snapshot" -> snapshot(command.nextArgument("save or restore"));
      case "restart" -> {
        machine = new KvStateMachine(store, bounds);
        yield "restarted";
      }
      case "replay" -> replay();
      case "wait" -> {
        nowMillis += 1_000L * command.nextInt("seconds");
        yield "it is " + ScriptTime.show(ScriptTime.hlcOf(nowMillis));
      }
      default -> throw new IllegalArgumentException("no such command: " + command.name());
    };
  }

  private String fence(Command command, String what) {
    return switch (what) {
      case "grant" -> {
        String fence = command.nextArgument("a fence");
        String holder = command.option("holder", "");
        String parent = command.option("parent", "");
        yield write(
            command,
            new Grant(
                fence, holder, flag(command, "if-free"), parent.isEmpty() ? null : guard(parent)));
      }
      case "release" -> write(command, new Release(guard(command.nextArgument("a token"))));
      case "history" -> read(new Query.PastOfFence(command.nextArgument("a fence")));
      case "check" -> {
        Guard guard = guard(command.nextArgument("a token"));
        yield read(new Query.CheckFence(guard.fence(), guard.token()));
      }
      case "external" -> {
        String fence = command.nextArgument("a fence");
        yield write(command, new DeclareExternal(fence, command.intOption("mark", 0)));
      }
      case "protect" -> {
        byte[] prefix = bytes(command.nextArgument("a prefix"));
        yield write(command, new Protect(prefix, command.nextArgument("a fence")));
      }
      case "unprotect" ->
          write(command, new Unprotect(bytes(command.nextArgument("a prefix")), fences(command)));
      default -> throw new IllegalArgumentException("no such command: fence " + what);
    };
  }

  private String quota(Command command, String what) {
    return switch (what) {
      case "set" -> {
        byte[] prefix = bytes(command.nextArgument("a prefix"));
        yield write(command, new SetQuota(prefix, command.nextInt("bytes")));
      }
      case "remove" -> write(command, new RemoveQuota(bytes(command.nextArgument("a prefix"))));
      case "list" -> StoreText.of(machine.quotas());
      default -> throw new IllegalArgumentException("no such command: quota " + what);
    };
  }

  private String session(Command command, String what) {
    return switch (what) {
      case "open" -> write(command, new OpenSession(60_000));
      case "close" -> write(command, new CloseSession(command.nextInt("a session")));
      case "expire" ->
          write(command, new ExpireSessions(List.of((long) command.nextInt("a session"))));
      default -> throw new IllegalArgumentException("no such command: session " + what);
    };
  }

  /** Small bounds, for a store that is still empty. */
  private String limits(Command command) {
    Bounds standard = Bounds.STANDARD;
    bounds =
        SmallBounds.ofCounts(
            command.intOption("sessions", standard.sessions()),
            command.intOption("answers", standard.answers()),
            command.intOption("fences", standard.fences()),
            command.intOption("handovers", standard.handovers()));
    machine = new KvStateMachine(store, bounds);
    return "limits set";
  }

  /** A restored snapshot starts another cluster. */
  private String snapshot(String what) {
    if (what.equals("save")) {
      saved = store.snapshot();
      return "snapshot of revision " + machine.revision();
    }
    if (!what.equals("restore") || saved == null) {
      throw new IllegalStateException("save a snapshot, then restore it");
    }
    store = saved.snapshot();
    machine = new KvStateMachine(store, bounds);
    machine.continueIn(Continuation.NEW_EPOCH);
    beginning = store.snapshot();
    log.clear();
    return "another cluster begins with revision " + machine.revision();
  }

  /** Another replica applies the whole log in one batch. */
  private String replay() {
    KvStateMachine other = new KvStateMachine(beginning.snapshot(), bounds);
    other.apply(log);
    boolean isSame = Arrays.equals(other.stateHash(), machine.stateHash());
    return log.size() + " entries, " + (isSame ? "the same state" : "another state");
  }

  private String write(Command command, dev.palisade.kv.state.command.Command write) {
    Request request = new Request(once(command), write);
    nowMillis += 1_000;
    EntryId id = new EntryId(machine.appliedIndex() + 1, term);
    Entry entry =
        new Entry(
            id,
            EntryKind.COMMAND,
            ScriptTime.hlcOf(nowMillis),
            RequestCodec.encode(request).asReadOnlyBuffer());
    log.add(entry);
    return StoreText.of(machine.apply(List.of(entry)).getFirst());
  }

  private String read(Query query) {
    return StoreText.of(query, machine.read(query));
  }

  /** {@code once=2/1 seen=1}: command 1 of session 2, whose client has all answers up to 1. */
  private static Request.@Nullable Once once(Command command) {
    String[] numbers = command.option("once", "").split("/");
    int seen = command.intOption("seen", 0);
    return numbers.length < 2
        ? null
        : new Request.Once(
            Long.parseLong(numbers[0]), Long.parseLong(numbers[1]), seen == 0 ? 0 : seen + 1);
  }

  private static Query.At at(Command command) {
    int revision = command.intOption("at-revision", 0);
    String time = command.option("at-time", "");
    if (!time.isEmpty()) {
      return new Query.At.Hlc(ScriptTime.hlcOf(time));
    }
    String token = command.option("as-of-token", "");
    if (!token.isEmpty()) {
      return new Query.At.Token(guard(token));
    }
    return revision == 0 ? new Query.At.Newest() : new Query.At.Revision(revision);
  }

  /** {@code a}, {@code a to=c} or {@code prefix=a}. */
  private static KeyRange range(Command command) {
    String prefix = command.option("prefix", "");
    if (!prefix.isEmpty()) {
      byte[] end = bytes(prefix);
      end[end.length - 1]++;
      return new KeyRange(bytes(prefix), end);
    }
    byte[] key = bytes(command.nextArgument("a key"));
    return command.hasOption("to")
        ? new KeyRange(key, bytes(command.option("to", "")))
        : KeyRange.ofKey(key);
  }

  /** {@code fence=job:4,dir:7}. */
  private static List<Guard> fences(Command command) {
    String tokens = command.option("fence", "");
    return tokens.isEmpty()
        ? List.of()
        : Arrays.stream(tokens.split(",")).map(ScriptedStore::guard).toList();
  }

  private static Guard guard(String text) {
    int colon = text.indexOf(':');
    return new Guard(text.substring(0, colon), Long.parseLong(text.substring(colon + 1)));
  }

  private static boolean flag(Command command, String word) {
    return command.argumentsLeft() > 0 && command.nextArgument(word).equals(word);
  }

  static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
