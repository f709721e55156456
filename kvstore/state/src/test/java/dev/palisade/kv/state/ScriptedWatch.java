package dev.palisade.kv.state;

import dev.palisade.kv.state.ChangeReader.Wish;
import dev.palisade.kv.state.command.Command.KeyRange;
import dev.palisade.kv.state.command.Keys;
import dev.palisade.kv.state.keys.Revision;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;

/** What a watch shows that starts now, as golden scripts write it. */
final class ScriptedWatch {
  private ScriptedWatch() {}

  /** {@code revision 3: a = 1, b deleted; revision 4: …}. */
  static String of(KvStateMachine machine, KeyRange range, long fromRevision) {
    try (StateView view = machine.view()) {
      ChangeReader changes = view.changes();
      long compacted = changes.compactedRevision();
      if (fromRevision <= compacted) {
        return "gone: read the keys at revision %d or later, then watch after it"
            .formatted(compacted);
      }
      ChangeReader.Part part =
          changes.read(
              fromRevision,
              key -> Keys.contains(range, key) ? Wish.CHANGE : Wish.NOTHING,
              1 << 20,
              1 << 20,
              () -> {});
      return part.revisions().isEmpty()
          ? "nothing"
          : part.revisions().stream().map(ScriptedWatch::of).collect(Collectors.joining("; "));
    }
  }

  private static String of(Revision revision) {
    List<String> changes =
        revision.changes().stream()
            .map(
                change ->
                    text(change.now().key())
                        + (change.isDeletion() ? " deleted" : " = " + text(change.now().value())))
            .toList();
    String tokens =
        revision.tokens().stream()
            .map(
                carried ->
                    ", with token %d of %s (%s)"
                        .formatted(
                            carried.token().token(), carried.token().fence(), carried.holder()))
            .collect(Collectors.joining());
    return "revision " + revision.number() + ": " + String.join(", ", changes) + tokens;
  }

  private static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.UTF_8);
  }
}
