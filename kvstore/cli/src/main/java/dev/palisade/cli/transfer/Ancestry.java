package dev.palisade.cli.transfer;

import com.google.common.collect.Iterators;
import com.google.common.collect.PeekingIterator;
import dev.palisade.client.Bytes;
import dev.palisade.client.CompactedException;
import dev.palisade.client.Hlc;
import dev.palisade.client.InvalidRequestException;
import dev.palisade.client.KeyValue;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.ReadOptions;
import dev.palisade.client.RefusedException;
import dev.palisade.client.Terms;
import dev.palisade.kv.state.StateSummary;
import dev.palisade.kv.state.keys.StoredKeys;
import dev.palisade.kv.state.store.Epochs;
import dev.palisade.kv.state.store.StateHash;
import dev.palisade.kv.state.store.Store;
import dev.palisade.kv.state.store.TermStarts;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;

/**
 * Checks that a restored state is a past of the running cluster or of an ancestor, with no other
 * right than to read the prefix. The cluster judges the identity. A copy of a disk has the same
 * identity, and shows in the history, or else in its terms or keys.
 */
final class Ancestry {
  private static final String COPY = "it comes from a copy of this cluster that has diverged: ";

  private final PalisadeClient client;
  private final List<String> endpoints;
  private final Bytes prefix;
  private final Store past;
  private final StateSummary summary;
  private final long identity;

  Ancestry(PalisadeClient client, List<String> endpoints, Bytes prefix, Store past) {
    this.client = client;
    this.endpoints = endpoints;
    this.prefix = prefix;
    this.past = past;
    summary = StateSummary.of(past);
    Epochs epochs = new Epochs(new StateHash(0, 0));
    epochs.load(past);
    identity = epochs.lineage().identity();
  }

  /** Why the state is not a past of the cluster; empty if nothing shows that. */
  Optional<String> objection() {

    try (StoredKeys keys = new StoredKeys(past, prefix.toByteArray())) {
      Pages history =
          new Pages(
              client, prefix, ReadOptions.linearizable().atRevision(summary.revision(), identity));
      return Iterators.elementsEqual(history, versionsOf(keys))
          ? Optional.empty()
          : Optional.of(COPY + "this one had other keys at revision " + summary.revision());
    } catch (InvalidRequestException e) {
      if (new Pages(client, prefix, ReadOptions.linearizable()).revision() >= summary.revision()) {
        throw e;
      }
      return Optional.of(COPY + "this one has not reached revision " + summary.revision());
    } catch (CompactedException e) {
      if (e.compactedRevision() > 0) {
        return withoutHistory();
      }
      return isOfAncestor()
          ? Optional.empty()
          : Optional.of(
              "it is revision %d of cluster %s, and this cluster is neither that one nor restored from it"
                  .formatted(summary.revision(), Long.toUnsignedString(identity)));
    } catch (CompletionException e) {
      if (e.getCause() instanceof CompactedException) {
        return withoutHistory();
      }
      throw e;
    }
  }

  private Optional<String> withoutHistory() {
    if (!isOfAncestor() && hasOtherTerms()) {
      return Optional.of(COPY + "the two have elected different leaders");
    }
    try (StoredKeys keys = new StoredKeys(past, prefix.toByteArray())) {
      return keyWithAnotherPast(
              versionsOf(keys),
              summary.revision(),
              new Pages(client, prefix, ReadOptions.linearizable()))
          .map(key -> COPY + "the key '" + key + "' has another past here");
    }
  }

  /** Only an ancestor shares its first revision with this cluster, and not all later ones. */
  private boolean isOfAncestor() {
    return shares(1) && !shares(Long.MAX_VALUE);
  }

  private boolean shares(long revision) {
    try {
      var _ = new Pages(client, prefix, ReadOptions.linearizable().atRevision(revision, identity));
      return true;
    } catch (InvalidRequestException e) {
      return true; // It has not reached it yet.
    } catch (CompactedException e) {
      return e.compactedRevision() > 0;
    }
  }

  private boolean hasOtherTerms() {
    TermStarts stored = new TermStarts(new StateHash(0, 0));
    stored.load(past);
    Terms then =
        new Terms(
            stored.all().stream()
                .map(start -> new Terms.Start(start.term(), start.index(), new Hlc(start.hlc())))
                .toList(),
            summary.applied().index());
    for (String endpoint : endpoints) {
      try {
        Terms now = client.nodes().terms(endpoint);
        if (now.contradict(then) || now.lastIndex() >= then.lastIndex()) {
          return now.contradict(then);
        }
      } catch (RefusedException _) {
        // A node may be down; the others have the same terms.
      }
    }
    return false;
  }

  /**
   * The first current key that existed at the revision by its own numbers, but not as the past has
   * it.
   */
  static Optional<Bytes> keyWithAnotherPast(
      Iterator<KeyValue> past, long revision, Iterator<KeyValue> present) {
    PeekingIterator<KeyValue> then = Iterators.peekingIterator(past);
    while (present.hasNext()) {
      KeyValue now = present.next();
      while (then.hasNext() && then.peek().key().compareTo(now.key()) < 0) {
        then.next();
      }
      if (now.createRevision() <= revision
          && !(then.hasNext() && leadsTo(then.peek(), revision, now))) {
        return Optional.of(now.key());
      }
    }
    return Optional.empty();
  }

  private static boolean leadsTo(KeyValue then, long revision, KeyValue now) {
    return now.modRevision() <= revision
        ? then.equals(now)
        : then.key().equals(now.key())
            && then.createRevision() == now.createRevision()
            && then.version() < now.version()
            && then.hlc().compareTo(now.hlc()) <= 0;
  }

  private static Iterator<KeyValue> versionsOf(StoredKeys keys) {
    return Iterators.transform(
        keys,
        each ->
            new KeyValue(
                Bytes.wrap(each.key()),
                Bytes.wrap(each.value()),
                each.createRevision(),
                each.modRevision(),
                each.version(),
                new Hlc(each.hlc()),
                each.lease()));
  }
}
