package dev.palisade.cli.kv;

import dev.palisade.cli.base.Connection;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.output.BytesText;
import dev.palisade.cli.output.HlcText;
import dev.palisade.cli.output.Json;
import dev.palisade.client.Changes;
import dev.palisade.client.KeyRange;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.PalisadeException;
import dev.palisade.client.WatchIterator;
import dev.palisade.client.WatchOptions;
import java.io.PrintStream;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Shows changes as they happen. */
@Command(
    name = "watch",
    description = {
      "Show the changes of a key, or of all keys with a prefix, until you press Ctrl-C.",
      "",
      "Each line has the revision, the key and the new value. With -o json, each line is one"
          + " revision with all of its changes.",
      "",
      "With --from, it first shows earlier changes. If these are compacted, it exits with 1 and"
          + " names the oldest revision that can be read. With --fence, it exits with 6 when the"
          + " token ends."
    })
public final class WatchCommand implements Runnable {
  private final GlobalOptions options;

  @Parameters(arity = "0..1", paramLabel = "KEY", description = "The key.")
  private @Nullable String key;

  @Option(
      names = "--prefix",
      paramLabel = "PREFIX",
      description = "Instead of KEY: keys that begin with this; '' for all.")
  private @Nullable String prefix;

  @Option(
      names = "--from",
      paramLabel = "REVISION",
      description = "The first revision to show. Default: the next one.")
  private @Nullable Long from;

  @Option(names = "--prev", description = "Also show the values that were replaced.")
  private boolean previous;

  @Option(
      names = "--limit",
      paramLabel = "N",
      description = "Exit after this many revisions with changes.")
  private long limit = Long.MAX_VALUE;

  @Mixin private BytesOptions bytes = new BytesOptions();
  @Mixin private FenceOptions fences = new FenceOptions();

  /** With the options of all commands. */
  public WatchCommand(GlobalOptions options) {
    this.options = options;
  }

  @Override
  public void run() {
    WatchOptions watch =
        fences.guard(from == null ? WatchOptions.fromNow() : WatchOptions.fromRevision(from));
    KeyRange range = range();
    try (PalisadeClient client = Connection.open(options);
        WatchIterator changes =
            client.watch(range, previous ? watch.withPrevious() : watch).iterator()) {
      for (long shown = 0; shown < limit && !options.environment().out().checkError(); shown++) {
        Changes next = shown == 0 ? first(client, changes) : changes.next();
        PrintStream out = options.environment().out();
        if (options.wantsJson()) {
          printJson(next, out);
        } else {
          printText(next, out);
        }
        out.flush();
      }
    }
  }

  /** Waits for the first changes, and says so if the cluster does not answer in the meantime. */
  private Changes first(PalisadeClient client, WatchIterator changes) {
    Optional<Changes> soon = changes.poll(options.timeout());
    if (soon.isPresent()) {
      return soon.get();
    }
    try {
      client.roles().whoAmI();
    } catch (PalisadeException e) {
      options.note("still waiting: " + e.getMessage());
    }
    return changes.next();
  }

  private KeyRange range() {
    if ((key == null) == (prefix == null)) {
      throw new IllegalArgumentException("give either a KEY or --prefix");
    }
    return key != null ? KeyRange.key(bytes.parse(key)) : KeyRange.prefix(bytes.parse(prefix));
  }

  private void printText(Changes changes, PrintStream out) {
    String tokens = changes.tokens().stream().map(WatchCommand::text).collect(Collectors.joining());
    for (Changes.Change change : changes.changes()) {
      StringBuilder text = new StringBuilder();
      text.append(changes.revision()).append("  ").append(bytes.show(change.key())).append("  ");
      text.append(change.now().map(now -> bytes.show(now.value())).orElse("(deleted)"));
      change.previous().ifPresent(was -> text.append("  was ").append(bytes.show(was.value())));
      text.append(change.previousLeftOut() ? "  was (too large)" : "").append(tokens).append('\n');
      out.print(text);
    }
  }

  /** One change at a time, because the text of all may be far larger than they are. */
  private void printJson(Changes changes, PrintStream out) {
    KeyValuePrinter pairs = new KeyValuePrinter(options, bytes);
    String frame =
        Json.object()
            .put("revision", changes.revision())
            .put("time", HlcText.show(changes.hlc().bits()))
            .put("tokens", changes.tokens().stream().map(WatchCommand::json).toList())
            .put("changes", List.<Json>of())
            .toString();
    int endOfChanges = frame.lastIndexOf(']');
    out.print(frame.substring(0, endOfChanges));
    String separator = "";
    for (Changes.Change change : changes.changes()) {
      Json json = bytes.put(Json.object(), "key", change.key());
      json.put("deleted", change.isDeletion());
      change.now().ifPresent(now -> json.put("kv", pairs.json(now)));
      change.previous().ifPresent(was -> json.put("previous", pairs.json(was)));
      out.print(separator + json);
      separator = ", ";
    }
    out.println(frame.substring(endOfChanges));
  }

  private static String text(Changes.CarriedToken carried) {
    String token =
        "  fence " + BytesText.showName(carried.token().fence()) + ":" + carried.token().token();
    return carried.holder().isEmpty()
        ? token
        : token + " of " + BytesText.showName(carried.holder());
  }

  private static Json json(Changes.CarriedToken carried) {
    return Json.object()
        .put("fence", carried.token().fence())
        .put("token", carried.token().token())
        .put("holder", carried.holder());
  }
}
