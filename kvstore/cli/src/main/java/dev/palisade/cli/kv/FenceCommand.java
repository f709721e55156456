package dev.palisade.cli.kv;

import dev.palisade.cli.base.CommandFailed;
import dev.palisade.cli.base.Connection;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.base.ParentCommand;
import dev.palisade.cli.output.BytesText;
import dev.palisade.cli.output.Json;
import dev.palisade.client.Bytes;
import dev.palisade.client.FenceCheck;
import dev.palisade.client.FenceHistory;
import dev.palisade.client.FenceList;
import dev.palisade.client.FenceState;
import dev.palisade.client.FenceToken;
import dev.palisade.client.LockProtection;
import dev.palisade.client.PalisadeClient;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Fences: grants, checks, protected prefixes. */
@Command(
    name = "fence",
    description = {
      "Work with fences.",
      "",
      "  token=$(palisade fence grant job-7 --holder worker-a)",
      "  palisade put job/7 done --fence job-7:$token"
    })
public final class FenceCommand extends ParentCommand {
  private final GlobalOptions options;

  /** With the options of all commands. */
  public FenceCommand(GlobalOptions options) {
    this.options = options;
  }

  @Command(
      name = "grant",
      description = {
        "Mint a token that is higher than all before it. Prints the token.",
        "",
        "It replaces another grant. Exits with 6 if a client holds the lock of this name."
      })
  void grant(
      @Parameters(paramLabel = "FENCE", description = "Name of the fence.") String fence,
      @Option(
              names = "--holder",
              paramLabel = "TEXT",
              defaultValue = "",
              description = "Name of the holder, which later refusals show.")
          String holder,
      @Option(names = "--if-free", description = "Only if the fence has no live token.")
          boolean ifFree,
      @Option(
              names = "--force",
              description = "Also if a client holds the lock of this name: take it away.")
          boolean force,
      @Option(
              names = "--parent",
              paramLabel = "NAME:TOKEN",
              description = "A live token of another fence, which the new one cannot outlive.")
          @Nullable FenceToken parent) {
    if (ifFree && parent != null) {
      throw new IllegalArgumentException("--if-free and --parent cannot be combined");
    }
    if (force && (ifFree || parent != null)) {
      throw new IllegalArgumentException("--force cannot be combined with --if-free or --parent");
    }
    try (PalisadeClient client = Connection.open(options)) {
      FenceToken token;
      if (parent != null) {
        token = client.fences().grantChild(parent, fence, holder);
      } else if (ifFree) {
        token = client.fences().grantIfFree(fence, holder);
      } else if (force) {
        token = client.fences().forceGrant(fence, holder);
      } else {
        token = client.fences().grant(fence, holder);
      }
      options.show(
          () -> Json.object().put("fence", fence).put("token", token.token()).put("holder", holder),
          () -> token.token() + "\n");
    }
  }

  @Command(name = "release", description = "End a grant: the store refuses its token from now on.")
  void release(
      @Parameters(paramLabel = "NAME:TOKEN", description = "The fence and its token.")
          FenceToken token) {
    change(client -> client.fences().release(token));
  }

  @Command(
      name = "check",
      description = {
        "Show a fence, and whether a token of it is live.",
        "",
        "Exits with 3 if there is no such fence, with 6 if the token is not live."
      })
  int check(
      @Parameters(index = "0", paramLabel = "FENCE", description = "Name of the fence.")
          String fence,
      @Parameters(
              index = "1",
              arity = "0..1",
              paramLabel = "TOKEN",
              description = "The token to check.")
          @Nullable Long token,
      @Mixin ReadFlags reads) {
    FenceCheck check;
    try (PalisadeClient client = Connection.open(options)) {
      check =
          token == null
              ? client.fences().state(fence)
              : client.fences().check(new FenceToken(fence, token), reads.readOptions());
    }
    FenceState state = check.state().orElseThrow(() -> notFound(fence));
    options.show(
        () -> {
          Json json = FencePrinter.json(state);
          if (token != null) {
            json.put("token", token).put("live", check.live());
          }
          return json.put("stale", check.stale());
        },
        () ->
            options.fit(FencePrinter.table(List.of(state)))
                + (token == null
                    ? ""
                    : "token " + token + (check.live() ? " is live\n" : " is not live\n"))
                + (check.stale() ? "stale, as of revision " + check.revision() + "\n" : ""));
    return token == null || check.live() ? ExitCode.OK : ExitCode.FENCED;
  }

  @Command(
      name = "history",
      description = {
        "Show who had a fence, and which tokens it refused: the newest 16 of each.",
        "",
        "Exits with 3 if there is no such fence."
      })
  void history(
      @Parameters(paramLabel = "FENCE", description = "Name of the fence.") String fence,
      @Mixin ReadFlags reads) {
    FenceHistory history =
        Connection.call(options, client -> client.fences().history(fence, reads.readOptions()));
    if (history.state().isEmpty()) {
      throw notFound(fence);
    }
    options.show(() -> HistoryPrinter.json(history), () -> HistoryPrinter.text(history, options));
  }

  @Command(
      name = "protect",
      description =
          "Require a live token of a fence, or an etcd lock, for every write below a prefix.")
  void protect(
      @Parameters(index = "0", paramLabel = "PREFIX", description = "Prefix of the keys.")
          String prefix,
      @Parameters(
              index = "1",
              arity = "0..1",
              paramLabel = "FENCE",
              description = "Name of the fence.")
          @Nullable String fence,
      @Option(
              names = "--lock-key",
              paramLabel = "KEY",
              description =
                  "Instead of a fence: the name of an etcd lock or election. A write must compare the create revision of its holder's key, or the mod revision if the lock is one key that is overwritten.")
          @Nullable String lockKey,
      @Option(
              names = "--require-revision",
              description = "With --lock-key: refuse a value as its proof, which is the default.")
          boolean requiresRevision,
      @Option(
              names = "--replace",
              description = "If something else protects the prefix, take its place in one step.")
          boolean replace,
      @Option(
              names = "--fence",
              paramLabel = "NAME:TOKEN",
              description =
                  "With --replace: a live token of the fence that protects the prefix now, if it has one.")
          @Nullable FenceToken token,
      @Mixin BytesOptions bytes) {
    if (requiresRevision && lockKey == null) {
      throw new CommandFailed(
          ExitCode.USAGE,
          "--require-revision needs --lock-key KEY; with a FENCE, leave it out, since its tokens never repeat");
    }
    if (token != null && !replace) {
      throw new CommandFailed(
          ExitCode.USAGE, "--fence needs --replace; a new protection needs no token");
    }
    List<FenceToken> tokens = token == null ? List.of() : List.of(token);
    if (fence != null && lockKey == null) {
      Bytes keys = bytes.parse(prefix);
      change(
          client ->
              replace
                  ? client.fences().replaceProtection(keys, fence, tokens)
                  : client.fences().protect(keys, fence));
    } else if (fence == null && lockKey != null && !lockKey.isEmpty()) {
      Bytes keys = bytes.parse(prefix);
      Bytes lock = bytes.parse(lockKey);
      if (replace) {
        change(client -> client.fences().replaceProtectionByLock(keys, lock, tokens));
      } else if (requiresRevision) {
        change(client -> client.fences().protectByLockRevision(keys, lock));
      } else {
        change(client -> client.fences().protectByLock(keys, lock));
      }
    } else {
      throw new CommandFailed(ExitCode.USAGE, "give either a FENCE or --lock-key KEY");
    }
  }

  @Command(
      name = "unprotect",
      description = "Remove a protection. Needs a live token of its fence, if there is one.")
  void unprotect(
      @Parameters(paramLabel = "PREFIX", description = "The protected prefix.") String prefix,
      @Option(
              names = "--fence",
              paramLabel = "NAME:TOKEN",
              description = "A live token of the protecting fence.")
          @Nullable FenceToken token,
      @Mixin BytesOptions bytes) {
    change(
        client ->
            token == null
                ? client.fences().unprotect(bytes.parse(prefix))
                : client.fences().unprotect(bytes.parse(prefix), token));
  }

  @Command(name = "external", description = "Declare a fence whose tokens another system issues.")
  void external(
      @Parameters(index = "0", paramLabel = "FENCE", description = "Name of the fence.")
          String fence,
      @Option(
              names = "--mark",
              paramLabel = "TOKEN",
              defaultValue = "0",
              description = "Refuse tokens below this one from the start (default: 0).")
          long mark) {
    change(client -> client.fences().declareExternal(fence, mark));
  }

  @Command(
      name = "delete",
      description = {
        "Remove a fence and its history. Its tokens stay refused.",
        "",
        "The store forgets free fences by itself when it needs their room. Use this for external"
            + " fences, and for tokens that nobody will release. Exits with 3 if there is no such"
            + " fence."
      })
  void delete(
      @Parameters(paramLabel = "FENCE", description = "Name of the fence.") String fence,
      @Option(
              names = "--force",
              description = "Also if it is external, or has a token from 'fence grant'.")
          boolean force) {
    try (PalisadeClient client = Connection.open(options)) {
      if (!(force ? client.fences().forceDelete(fence) : client.fences().delete(fence))) {
        throw notFound(fence);
      }
    }
    options.show(
        () -> Json.object().put("deleted", fence),
        () -> "deleted fence " + BytesText.showName(fence) + "\n");
  }

  @Command(name = "list", description = "Show all fences and protected prefixes.")
  void list(@Mixin ReadFlags reads, @Mixin BytesOptions bytes) {
    FenceList list;
    Map<Bytes, FencePrinter.Lock> lockKeys = new HashMap<>();
    try (PalisadeClient client = Connection.open(options)) {
      list = client.fences().list(reads.readOptions());
      if (list.protections().stream().anyMatch(each -> each.fence().isEmpty())) {
        Set<LockProtection> strict =
            Set.copyOf(client.fences().lockRevisionProtections(reads.readOptions()));
        client
            .fences()
            .lockProtections(reads.readOptions())
            .forEach(
                each ->
                    lockKeys.put(
                        each.prefix(),
                        new FencePrinter.Lock(each.lockKey(), strict.contains(each))));
      }
    }
    options.show(
        () -> FencePrinter.json(list, lockKeys, bytes),
        () -> FencePrinter.text(list, lockKeys, options, bytes));
  }

  private static CommandFailed notFound(String fence) {
    return new CommandFailed(ExitCode.NOT_FOUND, "there is no fence '" + fence + "'");
  }

  private void change(ToLongFunction<PalisadeClient> change) {
    try (PalisadeClient client = Connection.open(options)) {
      long revision = change.applyAsLong(client);
      options.show(
          () -> Json.object().put("revision", revision), () -> "revision " + revision + "\n");
    }
  }
}
