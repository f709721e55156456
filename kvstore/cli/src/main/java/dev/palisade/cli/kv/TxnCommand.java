package dev.palisade.cli.kv;

import dev.palisade.cli.base.Connection;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.txn.Condition;
import dev.palisade.cli.txn.Operation;
import dev.palisade.cli.txn.TxnLanguage;
import dev.palisade.client.BranchResult;
import dev.palisade.client.FenceToken;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.Txn;
import dev.palisade.client.TxnStep;
import dev.palisade.client.WriteOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** Compares, then runs one of two lists of operations, atomically. */
@Command(
    name = "txn",
    description = {
      "Compare, then run one of two lists of operations, atomically, at one revision.",
      "",
      "  palisade txn --if 'value(a) = 1' --then 'put a 2; get b' --else 'get a'",
      "",
      "Conditions: value(KEY), version(KEY), create(KEY), mod(KEY) or lease(KEY), then =, !=, > or <,"
          + " then a word or number. A version of 0 means that there is no such key. With --prefix,"
          + " --from-key or --to KEY in the parentheses, it must hold for every key of that range."
          + " live(NAME:TOKEN) holds if that token is live; the writes of --then carry it."
          + " free(FENCE) holds if no token of that fence is live.",
      "",
      "Operations, separated by ;",
      "  put KEY VALUE [LEASE]",
      "  get KEY, range FROM TO",
      "  del KEY, del-range FROM TO",
      "  grant FENCE [--holder TEXT] [--lease LEASE]",
      "  check FENCE, release NAME:TOKEN",
      "  if CONDITION; [and CONDITION;] then OPERATIONS; [else OPERATIONS;] end",
      "",
      "After its arguments, an operation takes flags of its command: put takes --lease, --prev-kv,"
          + " --ignore-lease and, with the value \"\", --ignore-value. get and del take --prefix,"
          + " --from-key and --to; deletions take --prev-kv and --allow-empty; reads take --rev and the flags that sort,"
          + " filter, limit and count.",
      "",
      "Put words with spaces or ; into 'single' or \"double\" quotes; double quotes allow the"
          + " escapes \\xNN, \\n"
          + ", \\r"
          + ", \\t, \\\\, \\\" and \\'. Words without quotes are used unchanged."
          + " With --hex, keys and values are hexadecimal digits, with or without quotes.",
      "",
      "If a condition does not hold, the command runs the --else list and exits with 3."
    })
public final class TxnCommand implements Callable<Integer> {
  private final GlobalOptions options;

  @Option(
      names = "--if",
      paramLabel = "CONDITION",
      description = "All must hold for --then to run. May be repeated.")
  private List<String> conditions = new ArrayList<>();

  @Option(
      names = "--then",
      paramLabel = "OPERATIONS",
      description = "Runs if all conditions hold, or if there are none. May be repeated.")
  private List<String> success = new ArrayList<>();

  @Option(
      names = "--else",
      paramLabel = "OPERATIONS",
      description = "Runs otherwise. May be repeated.")
  private List<String> failure = new ArrayList<>();

  @Option(
      names = "--whole",
      description =
          "Follow etcd's rules: no condition on the value of an absent key holds, and a long range"
              + " is refused instead of shortened.")
  private boolean whole;

  @Option(
      names = "--stale",
      description = "Only read, from what one node has applied, even without a quorum.")
  private boolean stale;

  @Mixin private BytesOptions bytes = new BytesOptions();
  @Mixin private FenceOptions fences = new FenceOptions();

  /** With the options of all commands. */
  public TxnCommand(GlobalOptions options) {
    this.options = options;
  }

  @Override
  public Integer call() {
    TxnLanguage language =
        new TxnLanguage(bytes.form(), this::token, warning -> options.note("warning: " + warning));
    List<Condition> compares = conditions.stream().map(language::condition).toList();
    List<Operation> then = operations(language, success);
    List<Operation> otherwise = operations(language, failure);
    if (compares.isEmpty() && then.isEmpty() && otherwise.isEmpty()) {
      throw new IllegalArgumentException("there is nothing to do; give --then OPERATIONS");
    }
    Operation.If root = new Operation.If(compares, then, otherwise);
    BranchResult result;
    try (PalisadeClient client = Connection.open(options)) {
      Txn txn = build(client, root);
      fences.tokens().forEach(txn::withFence);
      if (whole) {
        txn.whole();
      }
      if (stale) {
        txn.asStaleRead();
      }
      result = txn.commitSteps();
    }
    TxnPrinter printer = new TxnPrinter(options, bytes, stale);
    options.show(() -> printer.json(root, result), () -> printer.text(root, result));
    return result.succeeded() ? ExitCode.OK : ExitCode.NOT_FOUND;
  }

  private static List<Operation> operations(TxnLanguage language, List<String> sources) {
    return sources.stream().flatMap(source -> language.operations(source).stream()).toList();
  }

  private FenceToken token(String text) {
    try {
      return new FenceOptions.TokenText(options.environment().variables()).convert(text);
    } catch (TypeConversionException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  private static Txn build(PalisadeClient client, Operation.If source) {
    Txn txn = client.txn();
    for (Condition condition : source.conditions()) {
      switch (condition) {
        case Condition.Value(var keys, var relation, var value) ->
            txn.ifValues(keys, relation, value);
        case Condition.Number(var keys, var relation, var field, var number) ->
            txn.ifNumbers(keys, field, relation, number);
        case Condition.Lease(var keys, var relation, var lease) ->
            txn.ifLease(keys, relation, lease.resolve(client));
        case Condition.Live(var token) -> txn.ifLive(token);
        case Condition.Free(var fence) -> txn.ifFree(fence);
      }
    }
    source.then().forEach(operation -> txn.then(step(client, operation)));
    source.otherwise().forEach(operation -> txn.orElse(step(client, operation)));
    return txn;
  }

  private static TxnStep step(PalisadeClient client, Operation operation) {
    return switch (operation) {
      case Operation.Put(var key, var value, var flags) ->
          TxnStep.put(key, value, flags.addTo(WriteOptions.none(), client));
      case Operation.Get(var key) -> TxnStep.get(key);
      case Operation.Delete(_, var keys, var previous) ->
          previous
              ? TxnStep.delete(keys, WriteOptions.none().returningPrevious())
              : TxnStep.delete(keys);
      case Operation.Range(_, var keys, var flags, var revision) ->
          revision == null
              ? TxnStep.range(flags.query(keys))
              : TxnStep.range(flags.query(keys), revision);
      case Operation.Grant(var fence, var holder, var lease) ->
          TxnStep.grantFence(fence, holder, lease.resolve(client));
      case Operation.Check(var fence) -> TxnStep.checkFence(fence);
      case Operation.Release(var token) -> TxnStep.releaseFence(token);
      case Operation.If nested -> TxnStep.nested(build(client, nested));
    };
  }
}
