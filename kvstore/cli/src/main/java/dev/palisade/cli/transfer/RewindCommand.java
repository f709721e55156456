package dev.palisade.cli.transfer;

import com.google.common.collect.Iterators;
import dev.palisade.cli.backup.BucketOptions;
import dev.palisade.cli.backup.KeyFile;
import dev.palisade.cli.backup.NamedArchive;
import dev.palisade.cli.backup.Scratch;
import dev.palisade.cli.base.CommandFailed;
import dev.palisade.cli.base.Connection;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.kv.FenceOptions;
import dev.palisade.cli.kv.PastOptions;
import dev.palisade.cli.output.BytesText;
import dev.palisade.client.Bytes;
import dev.palisade.client.CompactedException;
import dev.palisade.client.KeyRange;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.ReadOptions;
import dev.palisade.kv.backup.archive.RestorePoint;
import dev.palisade.kv.rocks.RocksStore;
import dev.palisade.kv.rocks.StateBuilder;
import dev.palisade.kv.state.keys.StoredKeys;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Puts a prefix of the running cluster back to an earlier moment. */
@Command(
    name = "rewind",
    description = {
      "Put the keys with a prefix back to how they were at a time or a revision.",
      "",
      "It shows what it would restore, revert and delete, and asks. The changes are ordinary writes:"
          + " watches see them, and a protected prefix needs --fence. It leaves alone keys with a"
          + " lease, and keys that somebody changes meanwhile; for those it exits with 3."
    })
public final class RewindCommand implements Callable<Integer> {
  private final GlobalOptions options;

  @Parameters(paramLabel = "PREFIX", description = "Keys that begin with this.")
  private String prefixText = "";

  @Option(
      names = "--exact",
      description = "Only the key PREFIX itself, not others that begin with it.")
  private boolean isExact;

  @Option(names = "--hex", description = "PREFIX is in hexadecimal.")
  private boolean isHex;

  @Option(
      names = "--archive",
      paramLabel = "ARCHIVE",
      description = "Read the moment from this folder or bucket. Default: the cluster's history.")
  private @Nullable String archive;

  @Option(
      names = "--allow-foreign",
      description = "Accept a moment of the archive that is not in this cluster's past.")
  private boolean allowsForeign;

  @Option(names = "--allow-empty", description = "Accept an empty PREFIX, and rewind all keys.")
  private boolean allowsEmpty;

  @Option(names = "--keep-new", description = "Do not delete keys that were created since.")
  private boolean keepsNew;

  @Option(names = "--show", paramLabel = "N", description = "List so many changes. Default: 50.")
  private int mostShown = 50;

  @Option(names = "--yes", description = "Make the changes without asking.")
  private boolean yes;

  @Mixin private PastOptions past = new PastOptions();
  @Mixin private FenceOptions fences = new FenceOptions();
  @Mixin private KeyFile keyFile = new KeyFile();
  @Mixin private BucketOptions bucket = new BucketOptions();

  public RewindCommand(GlobalOptions options) {
    this.options = options;
  }

  @Override
  public Integer call() throws IOException {
    RestorePoint point =
        past.point()
            .orElseThrow(
                () ->
                    new IllegalArgumentException(
                        "name the moment with --at-time or --at-revision"));
    Bytes prefix = prefix();
    KeyRange range = isExact ? KeyRange.key(prefix) : Pages.below(prefix);
    try (PalisadeClient client = Connection.open(options);
        Scratch scratch = new Scratch(options)) {
      RewindPlan plan = new RewindPlan(scratch.resolve("changes"), keepsNew, mostShown, isExact);
      if (archive == null) {
        Pages earlier = history(client, range);
        past.requireTimeAfterFirstWrite(earlier.revision());
        plan.compare(
            Iterators.transform(earlier, Pair::of),
            new Pages(client, range, ReadOptions.linearizable()));
      } else {
        StateBuilder state = StateBuilder.in(scratch.resolve("state"));
        try (NamedArchive named = new NamedArchive(options, archive, keyFile, bucket)) {
          past.requireTimeAfterFirstWrite(named.restoreKeys(point, state).revision());
        }
        try (RocksStore store = RocksStore.view(state.database());
            StoredKeys keys = new StoredKeys(store, prefix.toByteArray())) {
          if (!allowsForeign) {
            requireOwnPast(new Ancestry(client, options.endpoints(), prefix, store));
          }
          // The key itself precedes all others that begin with it.
          var archived =
              isExact
                  ? Iterators.filter(
                      Iterators.limit(keys, 1), each -> Bytes.wrap(each.key()).equals(prefix))
                  : keys;
          plan.compare(
              Iterators.transform(
                  archived,
                  each ->
                      new Pair(
                          Bytes.wrap(each.key()), Bytes.wrap(each.value()), each.lease() != 0)),
              new Pages(client, range, ReadOptions.linearizable()));
        }
      }
      show(plan);
      plan.check(new Preflight(client, fences.tokens(), options::warn));
      if (yes) {
        plan.requirePossible();
      }
      if (plan.size() == 0 || (plan.isPossible() && isConfirmed())) {
        return apply(plan, new BulkWriter(client, fences.tokens()));
      }
      options.show(() -> plan.json().put("changed", 0), plan::advice);
      return ExitCode.OK;
    }
  }

  private Bytes prefix() {
    Bytes prefix = Bytes.wrap((isHex ? BytesText.HEX : BytesText.ESCAPED).parse(prefixText));
    if (prefix.isEmpty() && isExact) {
      throw new IllegalArgumentException("--exact needs a key, but the key is empty");
    }
    if (prefix.isEmpty() && !allowsEmpty) {
      throw new IllegalArgumentException(
          "the prefix is empty, so nothing was changed; name a prefix, or add --allow-empty to rewind all keys");
    }
    return prefix;
  }

  private void show(RewindPlan plan) {
    if (!options.wantsJson()) {
      options.show(plan::json, plan::text);
    }
    past.repeatableOption()
        .ifPresent(same -> options.note("to name this moment again, give " + same));
  }

  private static void requireOwnPast(Ancestry ancestry) {
    Optional<String> objection = ancestry.objection();
    if (objection.isPresent()) {
      throw new CommandFailed(
          ExitCode.ERROR,
          "this moment of the archive is not in the cluster's past: "
              + objection.get()
              + "; nothing was changed; check --archive and the moment, or take its keys anyway with --allow-foreign");
    }
  }

  private Pages history(PalisadeClient client, KeyRange range) {
    try {
      return new Pages(client, range, past.readOptions());
    } catch (CompactedException e) {
      throw new CommandFailed(
          ExitCode.ERROR,
          "the cluster's history no longer has this moment; name its continuous backup with --archive");
    }
  }

  private boolean isConfirmed() throws IOException {
    if (yes || !options.environment().isTerminal() || options.wantsJson()) {
      return yes;
    }
    return options.environment().confirms("Type 'yes' to make these changes: ", "yes");
  }

  private int apply(RewindPlan plan, BulkWriter writer) {
    Progress progress = new Progress(options, "changed");
    try {
      plan.forEach(
          change -> {
            writer.add(change);
            progress.next();
          });
      writer.finish();
    } catch (IOException | RuntimeException e) {
      throw writer.stoppedBy(e);
    }
    options.show(
        () -> plan.json().put("changed", writer.made()),
        () -> "changed %,d keys%n".formatted(writer.made()));
    if (writer.unmet() > 0) {
      throw new CommandFailed(
          ExitCode.NOT_FOUND,
          "%,d keys were written meanwhile, and are left alone; run the command again to see them"
              .formatted(writer.unmet()));
    }
    return ExitCode.OK;
  }
}
