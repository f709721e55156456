package dev.palisade.cli.transfer;

import com.google.common.collect.Iterators;
import com.google.common.collect.PeekingIterator;
import dev.palisade.cli.base.CommandFailed;
import dev.palisade.cli.base.Failures;
import dev.palisade.cli.output.BytesText;
import dev.palisade.cli.output.Json;
import dev.palisade.cli.output.RawText;
import dev.palisade.client.Bytes;
import dev.palisade.client.KeyValue;
import dev.palisade.client.PalisadeException;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The changes that turn today's keys into earlier ones. They wait in a file, since they may be
 * many, and the history may be dropped while a person decides. Not thread-safe.
 */
final class RewindPlan {
  private enum Action {
    RESTORE,
    REVERT,
    DELETE
  }

  private record Shown(Action action, Bytes key) {}

  private final Path file;
  private final boolean keepsNew;
  private final int mostShown;
  private final boolean isOfOneKey;
  private final Map<Action, Long> counts = new EnumMap<>(Action.class);
  private final List<Shown> shown = new ArrayList<>();
  private long size;
  private long leased;
  private boolean wasEmpty;
  private @Nullable CommandFailed obstacle;

  RewindPlan(Path file, boolean keepsNew, int mostShown, boolean isOfOneKey) {
    this.file = file;
    this.keepsNew = keepsNew;
    this.mostShown = mostShown;
    this.isOfOneKey = isOfOneKey;
  }

  /** Both are ascending. */
  void compare(Iterator<Pair> earlier, Iterator<KeyValue> today) throws IOException {
    PeekingIterator<Pair> then = Iterators.peekingIterator(earlier);
    PeekingIterator<KeyValue> now = Iterators.peekingIterator(today);
    wasEmpty = !then.hasNext();
    try (DataOutputStream out =
        new DataOutputStream(new BufferedOutputStream(Files.newOutputStream(file)))) {
      while (then.hasNext() || now.hasNext()) {
        int order =
            !now.hasNext()
                ? -1
                : !then.hasNext() ? 1 : then.peek().key().compareTo(now.peek().key());
        if (order < 0) {
          Pair lost = then.next();
          add(
              Action.RESTORE,
              Change.replacing(null, lost.key(), lost.value()),
              lost.isLeased(),
              out);
          continue;
        }
        KeyValue present = now.next();
        Pair old = order == 0 ? then.next() : null;
        if (old == null && !keepsNew) {
          add(
              Action.DELETE,
              Change.replacing(present, present.key(), null),
              present.lease() != 0,
              out);
        } else if (old != null && !old.value().equals(present.value())) {
          add(
              Action.REVERT,
              Change.replacing(present, old.key(), old.value()),
              old.isLeased() || present.lease() != 0,
              out);
        }
      }
    }
  }

  /** A leased key stands for a live holder, which no rewind may remove or bring back. */
  private void add(Action action, Change change, boolean isLeased, DataOutputStream out)
      throws IOException {
    if (isLeased) {
      leased++;
      return;
    }
    change.writeTo(out);
    counts.merge(action, 1L, Long::sum);
    if (++size <= mostShown) {
      shown.add(new Shown(action, change.key()));
    }
  }

  long size() {
    return size;
  }

  /** Asks the cluster whether it would accept all changes, and remembers why not. */
  void check(Preflight preflight) throws IOException {
    try {
      forEach(preflight::add);
      preflight.finish();
    } catch (CommandFailed | PalisadeException | CompletionException e) {
      obstacle = Failures.of(e);
    }
  }

  /**
   * @throws CommandFailed if the check has found an obstacle
   */
  void requirePossible() {
    if (obstacle != null) {
      throw obstacle.followedBy("; nothing was changed");
    }
  }

  /** What to say when the plan was only shown. */
  String advice() {
    return obstacle == null
        ? "nothing was changed; --yes makes these changes\n"
        : "nothing was changed, and --yes would fail: "
            + RawText.printable(String.valueOf(obstacle.getMessage()))
            + "\n";
  }

  boolean isPossible() {
    return obstacle == null;
  }

  /** Changes that free room come first, so a quota that holds the result holds every step. */
  void forEach(Consumer<Change> action) throws IOException {
    forEach(change -> change.addedBytes() <= 0, action);
    forEach(change -> change.addedBytes() > 0, action);
  }

  private void forEach(Predicate<Change> isWanted, Consumer<Change> action) throws IOException {
    try (DataInputStream in =
        new DataInputStream(new BufferedInputStream(Files.newInputStream(file)))) {
      for (long i = 0; i < size; i++) {
        Change change = Change.readFrom(in);
        if (isWanted.test(change)) {
          action.accept(change);
        }
      }
    }
  }

  String text() {
    StringBuilder text = new StringBuilder();
    shown.forEach(each -> text.append("%-7s %s%n".formatted(nameOf(each.action), show(each.key))));
    if (wasEmpty) {
      text.append(
          isOfOneKey
              ? "the key did not exist at that moment\n"
              : "warning: the prefix had no keys at that moment; check the prefix and the time\n");
    }
    if (size > shown.size()) {
      text.append("… and %,d more; --show N lists more%n".formatted(size - shown.size()));
    }
    text.append(
        Stream.of(Action.values())
            .map(each -> "%,d to %s".formatted(counts.getOrDefault(each, 0L), nameOf(each)))
            .collect(Collectors.joining(", ")));
    return text + (leased == 0 ? "" : "; %,d with a lease are left alone".formatted(leased)) + "\n";
  }

  Json json() {
    Json json = Json.object();
    Stream.of(Action.values())
        .forEach(each -> json.put(nameOf(each), counts.getOrDefault(each, 0L)));
    return json.put("leased_left_alone", leased)
        .put("obstacle", obstacle == null ? null : obstacle.getMessage())
        .put(
            "changes",
            shown.stream()
                .map(
                    each ->
                        Json.object().put("action", nameOf(each.action)).put("key", show(each.key)))
                .toList());
  }

  private static String nameOf(Action action) {
    return action.name().toLowerCase(Locale.ROOT);
  }

  private static String show(Bytes key) {
    return BytesText.ESCAPED.show(key.toByteArray());
  }
}
