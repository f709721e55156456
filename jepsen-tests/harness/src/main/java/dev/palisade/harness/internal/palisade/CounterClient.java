package dev.palisade.harness.internal.palisade;

import dev.palisade.checker.history.OpType;
import dev.palisade.client.AcquireOptions;
import dev.palisade.client.Bytes;
import dev.palisade.client.KeyValue;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.PalisadeException;
import dev.palisade.client.RefusedException;
import dev.palisade.client.WriteOptions;
import dev.palisade.harness.client.Client;
import dev.palisade.harness.client.Completion;
import dev.palisade.harness.client.Operation;
import dev.palisade.harness.client.UnknownOutcome;
import dev.palisade.harness.net.ReplyLosingRelay;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Counters as keys: each put increments the key's version, whatever it writes, so a put that took
 * effect twice is visible. Replies are sometimes lost, and the client retries.
 */
final class CounterClient implements Client {
  private static final AcquireOptions LOCK =
      AcquireOptions.ttl(Duration.ofSeconds(1)).wait(Duration.ofMillis(1_500));

  /** This counter has a lock of etcd's kind. */
  private static final String OF_ETCD_LOCK = "c2";

  private final boolean locks;
  private final PalisadeClient client;
  private final ReplyLosingRelay relay;
  private long lostBefore;

  /**
   * @param relay the proxy that the client dials through; closed with it
   * @param locks whether an add reads and writes under a lock
   */
  CounterClient(PalisadeClient client, ReplyLosingRelay relay, boolean locks) {
    this.locks = locks;
    this.client = client;
    this.relay = relay;
  }

  @Override
  public Completion invoke(Operation operation) throws UnknownOutcome {
    String key = (locks ? "locked-counter/" : "counter/") + operation.key();
    boolean adds = operation.f().equals("add");
    try {
      return new Completion(
          OpType.OK, adds ? add(key, String.valueOf(operation.value())) : read(key), lost());
    } catch (PalisadeException e) {
      Map<String, Object> noted = lost();
      // A read has no effect, whatever its outcome.
      if (e instanceof RefusedException || !adds) {
        noted.put("error", String.valueOf(e.getMessage()));
        return new Completion(OpType.FAIL, operation.value(), noted);
      }
      throw new UnknownOutcome(String.valueOf(e.getMessage()), noted, e);
    }
  }

  private List<@Nullable Object> add(String key, String number) {
    Optional<KeyValue> before = locks ? putUnderLock(key, number) : put(key, number);
    return Arrays.asList(before.map(KeyValue::version).orElse(0L) + 1, number(before));
  }

  private Optional<KeyValue> put(String key, String number) {
    return client
        .put(Bytes.of(key), Bytes.of(number), WriteOptions.none().returningPrevious())
        .previous();
  }

  private Optional<KeyValue> putUnderLock(String key, String number) {
    AcquireOptions options = key.endsWith(OF_ETCD_LOCK) ? LOCK.etcd() : LOCK;
    return client
        .locks()
        .call(
            "lock-of-" + key,
            options.reading(key),
            held -> {
              Optional<KeyValue> before = held.read(key).kv();
              held.commit(client.txn().thenPut(key, number));
              return before;
            });
  }

  private List<@Nullable Object> read(String key) {
    Optional<KeyValue> now = client.get(key).kv();
    return Arrays.asList(now.map(KeyValue::version).orElse(0L), number(now));
  }

  private static @Nullable Object number(Optional<KeyValue> kv) {
    return kv.map(found -> Long.valueOf(found.value().asText())).orElse(null);
  }

  /** How many replies were lost since the last operation, if any. */
  private Map<String, Object> lost() {
    long now = relay.lost();
    Map<String, Object> noted = new HashMap<>();
    if (now > lostBefore) {
      noted.put("lost", now - lostBefore);
    }
    lostBefore = now;
    return noted;
  }

  @Override
  public void close() {
    client.close();
    relay.close();
  }
}
