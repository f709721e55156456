package dev.palisade.sim.oracle;

import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Command.Guard;
import dev.palisade.kv.state.command.Command.KeyRange;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Step;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What each revision changed, derived only from the commands in the log. This is what watches must
 * show. Keys and values are strings in ISO 8859-1, so they sort as in the store. Not thread-safe.
 */
public final class CommittedChanges {
  /**
   * A change.
   *
   * @param value null if the key was deleted
   * @param previous the value before; null if there was none
   */
  public record Change(String key, @Nullable String value, @Nullable String previous) {}

  /** The changes of a revision, in their order. */
  public record Revision(long hlc, List<Guard> tokens, List<Change> changes) {}

  private final TreeMap<String, String> live = new TreeMap<>();

  /** The lease of each live key that is attached to one. */
  private final TreeMap<String, Long> leases = new TreeMap<>();

  private final TreeMap<Long, Revision> revisions = new TreeMap<>();

  /** A command was applied for the first time, and created this revision. */
  void applied(long revision, Command command, Outcome outcome) {
    List<Change> changes = new ArrayList<>();
    long hlc = 0;
    List<Guard> tokens = List.of();
    if (command instanceof Command.Put put && outcome instanceof Outcome.PutDone done) {
      hlc = done.hlc();
      tokens = put.guards();
      put(put.key(), put.value(), put.lease(), changes);
    } else if (command instanceof Command.Delete delete
        && outcome instanceof Outcome.DeleteDone done) {
      hlc = done.hlc();
      tokens = delete.guards();
      delete(delete.range(), changes);
    } else if (command instanceof Command.Txn txn && outcome instanceof Outcome.TxnDone done) {
      StepsThatRan ran = StepsThatRan.of(txn, done);
      hlc = done.hlc();
      tokens = ran.tokens();
      ran.steps().forEach(step -> run(step, changes));
    }
    if (!changes.isEmpty()) {
      revisions.put(revision, new Revision(hlc, tokens, List.copyOf(changes)));
    }
  }

  /** These leases ended with this revision, and their keys were deleted. The ids ascend. */
  void leasesEnded(long revision, long hlc, List<Long> ended) {
    List<Change> changes = new ArrayList<>();
    for (long lease : ended) {
      List<String> keys =
          leases.entrySet().stream()
              .filter(each -> each.getValue() == lease)
              .map(Map.Entry::getKey)
              .toList();
      for (String key : keys) {
        leases.remove(key);
        changes.add(new Change(key, null, live.remove(key)));
      }
    }
    if (!changes.isEmpty()) {
      revisions.put(revision, new Revision(hlc, List.of(), List.copyOf(changes)));
    }
  }

  /** What this revision changed; null if it changed no key. */
  public @Nullable Revision at(long revision) {
    return revisions.get(revision);
  }

  /** The revisions of (after, through] that changed something. */
  public NavigableMap<Long, Revision> between(long after, long through) {
    return revisions.subMap(after, false, Math.max(after, through), true);
  }

  public static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }

  private void run(Step step, List<Change> changes) {
    if (step instanceof Step.Put(var key, var value, var lease, _)) {
      put(
          key,
          value != null
              ? value
              : Objects.requireNonNull(live.get(text(key))).getBytes(StandardCharsets.ISO_8859_1),
          lease != null ? lease : leases.getOrDefault(text(key), 0L),
          changes);
    } else if (step instanceof Step.Delete delete) {
      delete(delete.range(), changes);
    }
  }

  private void put(byte[] key, byte[] value, long lease, List<Change> changes) {
    if (lease == 0) {
      leases.remove(text(key));
    } else {
      leases.put(text(key), lease);
    }
    String previous = live.put(text(key), text(value));
    changes.add(new Change(text(key), text(value), previous));
  }

  private void delete(KeyRange range, List<Change> changes) {
    byte[] end = range.toExclusive();
    String from = text(range.from());
    if (end != null && text(end).compareTo(from) <= 0) {
      return;
    }
    NavigableMap<String, String> deleted =
        end == null ? live.tailMap(from, true) : live.subMap(from, true, text(end), false);
    deleted.forEach((key, value) -> changes.add(new Change(key, null, value)));
    deleted.keySet().forEach(leases::remove);
    deleted.clear();
  }
}
