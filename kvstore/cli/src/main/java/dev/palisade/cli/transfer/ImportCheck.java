package dev.palisade.cli.transfer;

import com.google.common.hash.Hashing;
import dev.palisade.client.Bytes;
import dev.palisade.client.PalisadeClient;
import java.util.HashMap;
import java.util.Map;

/** Works out what an import would do, and whether the cluster would accept it. Not thread-safe. */
final class ImportCheck {
  /** They take about 20 MiB. */
  private static final int MOST_REMEMBERED_KEYS = 250_000;

  private final ImportRules rules;
  private final Preflight preflight;
  private final StoredSizes stored;

  /** The sizes of the values that earlier pairs would write, by the hash of their keys. */
  private final Map<Long, Integer> planned = new HashMap<>();

  private Bytes highestForgotten = Bytes.EMPTY;
  private long written;
  private long existing;

  /**
   * @param countsExisting whether {@link #existing} is wanted, which takes a read of every key
   */
  ImportCheck(
      PalisadeClient client, ImportRules rules, Preflight preflight, boolean countsExisting) {
    this.rules = rules;
    this.preflight = preflight;
    stored =
        new StoredSizes(
            client,
            pair ->
                countsExisting
                    || !rules.overwrites()
                    || rules.isDoubtful(pair)
                    || preflight.hasQuota(pair.key()),
            this::plan);
  }

  void add(Pair pair) {
    stored.add(pair);
  }

  void finish() {
    stored.flush();
    preflight.finish();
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
    preflight.add(rules.changeOf(pair, before));
    written++;
    if (planned.size() < MOST_REMEMBERED_KEYS || planned.containsKey(hash)) {
      planned.put(hash, pair.value().size());
    } else if (pair.key().compareTo(highestForgotten) > 0) {
      highestForgotten = pair.key();
    } else {
      preflight.growthIsEstimated();
    }
  }
}
