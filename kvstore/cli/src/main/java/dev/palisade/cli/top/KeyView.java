package dev.palisade.cli.top;

import com.google.protobuf.ByteString;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.base.LeaseId;
import dev.palisade.cli.base.OptionRange;
import dev.palisade.cli.kv.PastOptions;
import dev.palisade.cli.output.BytesText;
import dev.palisade.cli.output.HlcText;
import dev.palisade.cli.output.Json;
import dev.palisade.client.Bytes;
import dev.palisade.client.CompactedException;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.ReadOptions;
import dev.palisade.kv.history.KeyChanges;
import dev.palisade.kv.history.KeyChanges.Change;
import dev.palisade.kv.history.UndoCommand;
import dev.palisade.proto.kv.GetResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** What happened to one key. */
@Command(
    name = "key",
    description = {
      "Show what happened to a key, also a deleted one: its versions, and how to undo them.",
      "",
      "The newest change comes first, with its difference from the version before. Its undo command"
          + " takes back that change and all later ones, of this key alone, and asks first. You need"
          + " the right to read the key."
    })
final class KeyView extends TopView {
  private static final int MOST_CHANGES = 200;

  @Parameters(paramLabel = "KEY", description = "The whole key.")
  private String keyText = "";

  @Option(
      names = "--limit",
      paramLabel = "N",
      description = "Show so many changes, at most " + MOST_CHANGES + ". Default: 10.")
  private int limit = 10;

  @Option(names = "--hex", description = "KEY is in hexadecimal.")
  private boolean isHex;

  @Mixin private PastOptions past = new PastOptions();
  @Spec private @Nullable CommandSpec spec;

  KeyView(GlobalOptions options) {
    super(options, 1);
  }

  /** A history is longer than a screen, and people copy from it. */
  @Override
  Screen look(PalisadeClient client) {
    OptionRange.check("--limit", limit, 1, MOST_CHANGES);
    Bytes key = Bytes.wrap((isHex ? BytesText.HEX : BytesText.ESCAPED).parse(keyText));
    String name = BytesText.ESCAPED.show(key.toByteArray());
    GetResponse first = client.lastChange(key, past.readOptions()).message();
    UndoCommand undo = new UndoCommand(ByteString.copyFrom(key.toByteArray()), connectionOptions());
    KeyChanges page = KeyChanges.read(first, revision -> read(client, key, revision), limit, undo);
    boolean exists = first.getKv().getVersion() > 0;
    return new Screen(
        "%s %s at revision %d\n%s"
            .formatted(name, exists ? "exists" : "does not exist", first.getRevision(), text(page)),
        Json.object()
            .put("key", name)
            .put("revision", first.getRevision())
            .put("exists", exists)
            .put("changes", page.changes().stream().map(KeyView::json).toList())
            .put("next_revision", page.nextRevision() == 0 ? null : page.nextRevision())
            .put("compacted_revision", page.compactedRevision())
            .put("end", page.end().isEmpty() ? null : page.end()));
  }

  private static Optional<GetResponse> read(PalisadeClient client, Bytes key, long revision) {
    ReadOptions newest = ReadOptions.linearizable();
    try {
      return Optional.of(
          client.lastChange(key, revision == 0 ? newest : newest.atRevision(revision)).message());
    } catch (CompactedException meanwhile) {
      return Optional.empty();
    }
  }

  /** Without them, a pasted command would rewind the key in another cluster. None is a secret. */
  private List<String> connectionOptions() {
    List<String> words = new ArrayList<>();
    for (CommandLine at = Objects.requireNonNull(spec).commandLine();
        at != null;
        at = at.getParent()) {
      for (OptionSpec option : at.getParseResult().matchedOptionsSet()) {
        String name = option.longestName();
        if (name.matches("--(endpoints|dir|login|timeout|tls.*)")
            && words.stream().noneMatch(word -> word.startsWith(name + "="))) {
          option.originalStringValues().forEach(value -> words.add(name + "=" + value));
        }
      }
    }
    return words;
  }

  private static String text(KeyChanges page) {
    List<String> lines = new ArrayList<>();
    for (Change change : page.changes()) {
      lines.add("\n" + heading(change));
      change.diff().lines().forEach(line -> lines.add("  " + line));
      change.notes().forEach(note -> lines.add("  " + note));
      if (change.undo() != null) {
        lines.add("  undo: " + change.undo());
      }
    }
    lines.add("");
    lines.add(
        page.nextRevision() == 0
            ? page.end()
            : "--at-revision %d shows earlier changes.".formatted(page.nextRevision()));
    return String.join("\n", lines) + "\n";
  }

  private static String heading(Change change) {
    return "%s  revision %d  %s"
            .formatted(HlcText.show(change.hlc()), change.revision(), change.action())
        + (change.version() == 0
            ? ""
            : ", version %d, %,d bytes".formatted(change.version(), change.valueBytes()))
        + (change.lease() == 0
            ? ""
            : ", lease %d (%s)".formatted(change.lease(), LeaseId.hexadecimal(change.lease())));
  }

  /**
   * One element of {@code changes} in the JSON output. {@link KeyChanges} explains the fields;
   * {@code diff_cut} says that {@code diff} shows only a part of the difference.
   */
  private static Json json(Change change) {
    return Json.object()
        .put("action", change.action())
        .put("revision", change.revision())
        .put("time", HlcText.show(change.hlc()))
        .put("version", change.version())
        .put("lease", change.lease())
        .put("value_bytes", change.valueBytes())
        .put("diff", change.diff().lines())
        .put("diff_cut", change.diff().isCut())
        .put("undo", change.undo())
        .put("notes", change.notes());
  }
}
