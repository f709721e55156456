package dev.palisade.recipes.config;

import dev.palisade.client.KeyRange;
import dev.palisade.client.KeyValue;
import dev.palisade.client.Lease;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.PalisadeException;
import dev.palisade.client.Txn;
import dev.palisade.client.TxnResult;
import dev.palisade.client.View;
import dev.palisade.client.WriteOptions;
import dev.palisade.recipes.internal.Defaults;
import dev.palisade.recipes.internal.Loop;
import dev.palisade.recipes.internal.Problem;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * A key that exists as long as this process runs. It comes back by itself after an outage, or if
 * somebody deletes it. Thread-safe.
 */
public final class Registration implements AutoCloseable {
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

  private final PalisadeClient client;
  private final String key;
  private final String value;
  private final Duration ttl;
  private final Loop loop;
  private final Problem conflicts;
  private final LongAdder writes = new LongAdder();
  private final View view;
  private volatile @Nullable Lease lease;

  /** The lease of this process's last put. */
  private long writtenLease;

  private Registration(PalisadeClient client, String key, String value, Duration ttl) {
    this.client = client;
    this.key = key;
    this.value = value;
    this.ttl = Defaults.checkTime("ttl", ttl, Duration.ofSeconds(1));
    String subject = "registration '" + key + "'";
    loop = new Loop(subject, this::step);
    conflicts = new Problem(subject);
    view = client.view(KeyRange.key(key));
  }

  /** As {@link #register(PalisadeClient, String, String, Duration)}, with 10 s. */
  public static Registration register(PalisadeClient client, String key, String value) {
    return register(client, key, value, Defaults.TTL);
  }

  /**
   * Puts the key, and returns when it exists. It replaces the key of an earlier process, which
   * stands by if it still runs.
   *
   * @param ttl how long the key outlives a killed process
   * @throws PalisadeException if the store is out of reach, or refuses this caller
   */
  public static Registration register(
      PalisadeClient client, String key, String value, Duration ttl) {
    Registration registration = new Registration(client, key, value, ttl);
    try {
      registration.view.awaitRevision(registration.put(client.txn(), registration.heldLease()));
      registration.view.addListener((now, changes) -> registration.loop.wake());
    } catch (RuntimeException failure) {
      registration.close();
      throw failure;
    }
    registration.loop.start();
    return registration;
  }

  private boolean step() {
    if (loop.isStopping()) {
      return false;
    }
    Lease held = heldLease();
    Optional<KeyValue> stored = view.snapshot().get(key);
    long storedLease = stored.map(KeyValue::lease).orElse(0L);
    if (storedLease != 0 && storedLease != held.id() && storedLease != writtenLease) {
      conflicts.report("another process has the key, so this one stands by", null);
    } else if (!isOwn(stored, held)) {
      put(
          client.txn().ifModRevisionEquals(key, stored.map(KeyValue::modRevision).orElse(0L)),
          held);
    }
    loop.await(CHECK_INTERVAL);
    return true;
  }

  /**
   * A lost lease is left to expire. After an outage, the store gives it its full time again, so the
   * key moves to the new lease and is never missing.
   */
  private Lease heldLease() {
    Lease current = lease;
    if (current == null || !current.isHeld()) {
      current = client.leases().grant(ttl).onLost(reason -> loop.wake());
      lease = current;
    }
    return current;
  }

  /** Returns the revision. */
  private long put(Txn conditions, Lease held) {
    TxnResult result =
        conditions.thenPut(key, value, WriteOptions.none().attachedTo(held)).commit();
    if (result.succeeded()) {
      writtenLease = held.id();
      writes.increment();
    }
    return result.revision();
  }

  private boolean isOwn(Optional<KeyValue> stored, Lease held) {
    return stored
        .filter(pair -> pair.lease() == held.id() && pair.value().asText().equals(value))
        .isPresent();
  }

  /** Whether this process has the key, as far as it knows. It is false in an outage. */
  public boolean isRegistered() {
    Lease current = lease;
    return current != null && current.isHeld() && isOwn(view.snapshot().get(key), current);
  }

  /** Deletes the key, unless another process has it. */
  @Override
  public void close() {
    loop.stop(
        ttl,
        () -> {
          Lease current = lease;
          if (current != null) {
            current.close();
          }
        });
    view.close();
  }

  String key() {
    return key;
  }

  long writes() {
    return writes.sum();
  }

  long errors() {
    return loop.errors();
  }
}
