package dev.palisade.cli.transfer;

import com.google.common.hash.Hashing;
import dev.palisade.cli.base.CommandFailed;
import dev.palisade.cli.base.Failures;
import dev.palisade.client.Bytes;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.PalisadeException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Works out what an import would do, and whether the cluster would accept it. Not thread-safe. */
final class ImportCheck {
  /** They take about 20 MiB. */
  private static final int MOST_REMEMBERED_KEYS = 250_000;

  private final ImportRules rules;
  private final @Nullable Preflight preflight;
  private final boolean isDry;
  private final StoredSizes stored;

  /** The sizes of the values that earlier pairs would write, by the hash of their keys. */
  private final Map<Long, Integer> planned = new HashMap<>();

  private Bytes highestForgotten = Bytes.EMPTY;
  private long written;
  private long existing;

  /**
   * @param preflight null to check only the input
   * @param isDry a dry run counts the {@link #existing} keys, which takes a read of every key
   */
  ImportCheck(
      PalisadeClient client, ImportRules rules, @Nullable Preflight preflight, boolean isDry) {
    this.rules = rules;
    this.preflight = preflight;
    this.isDry = isDry;
    stored =
        new StoredSizes(
            client,
            pair ->
                isDry
                    || !rules.overwrites()
                    || rules.isDoubtful(pair)
                    || (preflight != null && preflight.hasQuota(pair.key())),
            this::plan);
  }

  void add(Pair pair) {
    stored.add(pair);
  }

  void finish() {
    stored.flush();
    ask(Preflight::finish);
  }

  long written() {
    return written;
  }

  /** How many pairs would find their key in the store. */
  long existing() {
    return existing;
  }

  private void plan(Pair pair, int storedBytes) {
    long hash = Hashing.farmHashFingerprint64().hashBytes(pair.key().toByteArray()).asLong();
    int before = planned.getOrDefault(hash, storedBytes);
    if (before != StoredSizes.ABSENT) {
      existing++;
      if (!rules.overwrites()) {
        return;
      }
    }
    Change change = rules.changeOf(pair, before);
    ask(cluster -> cluster.add(change));
    written++;
    if (planned.size() < MOST_REMEMBERED_KEYS || planned.containsKey(hash)) {
      planned.put(hash, pair.value().size());
    } else if (pair.key().compareTo(highestForgotten) > 0) {
      highestForgotten = pair.key();
    } else if (preflight != null) {
      preflight.growthIsEstimated();
    }
  }

  private void ask(Consumer<Preflight> question) {
    if (preflight == null) {
      return;
    }
    try {
      question.accept(preflight);
    } catch (CommandFailed | PalisadeException | CompletionException e) {
      String advice =
          isDry ? "; a dry run fails as the import would, unless you give --input-only" : "";
      throw Failures.of(e).followedBy(advice);
    }
  }
}
