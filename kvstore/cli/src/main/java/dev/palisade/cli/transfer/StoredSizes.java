package dev.palisade.cli.transfer;

import dev.palisade.client.Bytes;
import dev.palisade.client.GetResult;
import dev.palisade.client.InvalidRequestException;
import dev.palisade.client.OverloadedException;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.TooLargeException;
import dev.palisade.client.Txn;
import dev.palisade.kv.state.command.RequestLimits;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import java.util.function.Predicate;

/**
 * Looks up the size of the value that each pair would replace, for many pairs in one call. Pairs
 * keep their order. Not thread-safe.
 */
final class StoredSizes {
  /** For a key that does not exist, or was not looked up. */
  static final int ABSENT = -1;

  private static final int MOST_WAITING_BYTES = 1 << 20;

  private final PalisadeClient client;
  private final Predicate<Pair> isWanted;
  private final ObjIntConsumer<Pair> each;
  private List<Pair> waiting = new ArrayList<>();
  private int waitingBytes;

  StoredSizes(PalisadeClient client, Predicate<Pair> isWanted, ObjIntConsumer<Pair> each) {
    this.client = client;
    this.isWanted = isWanted;
    this.each = each;
  }

  void add(Pair pair) {
    if (waiting.isEmpty() && !isWanted.test(pair)) {
      each.accept(pair, ABSENT);
      return;
    }
    waiting.add(pair);
    waitingBytes += pair.value().size();
    if (waiting.size() == RequestLimits.ORIGINAL.operations()
        || waitingBytes > MOST_WAITING_BYTES) {
      flush();
    }
  }

  void flush() {
    List<Pair> pairs = waiting;
    waiting = new ArrayList<>();
    waitingBytes = 0;
    Map<Bytes, Integer> sizes = sizesOf(pairs.stream().filter(isWanted).map(Pair::key).toList());
    pairs.forEach(pair -> each.accept(pair, sizes.getOrDefault(pair.key(), ABSENT)));
  }

  private Map<Bytes, Integer> sizesOf(List<Bytes> keys) {
    Map<Bytes, Integer> sizes = new HashMap<>();
    if (keys.isEmpty()) {
      return sizes;
    }
    Consumer<GetResult> note =
        got -> got.kv().ifPresent(kv -> sizes.put(kv.key(), kv.value().size()));
    Txn txn = client.txn().asRead();
    keys.forEach(txn::thenGet);
    try {
      txn.commit().results().forEach(result -> note.accept((GetResult) result));
    } catch (InvalidRequestException
        | TooLargeException
        | OverloadedException tooMuchForOneAnswer) {
      keys.forEach(key -> note.accept(client.get(key)));
    }
    return sizes;
  }
}
