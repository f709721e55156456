package dev.palisade.cli.transfer;

import dev.palisade.cli.base.CommandFailed;
import dev.palisade.cli.base.Failures;
import dev.palisade.client.Bytes;
import dev.palisade.client.FenceToken;
import dev.palisade.client.OverQuotaException;
import dev.palisade.client.OverloadedException;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.Txn;
import dev.palisade.client.TxnResult;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;

/**
 * Makes many changes, in transactions of which a few are in flight. Changes of one key keep their
 * order. Not thread-safe.
 */
final class BulkWriter {
  /** Below the size from which a node counts an operation as large. */
  static final int BATCH_BYTES = 112 << 10;

  private static final int MOST_BYTES = 2 << 20;
  private static final int MOST_REFUSALS = 8;

  private record Sent(List<Change> changes, int refusals, CompletableFuture<Boolean> answer) {}

  private final Function<List<Change>, CompletableFuture<Boolean>> transaction;
  private final ArrayDeque<Sent> sent = new ArrayDeque<>();
  private final Set<Bytes> openKeys = new HashSet<>();
  private List<Change> batch = new ArrayList<>();
  private int batchBytes;
  private int openBytes;
  private long made;
  private long unmet;
  private boolean freesRoom;

  BulkWriter(PalisadeClient client, List<FenceToken> tokens) {
    this(changes -> txnOf(client, tokens, changes).commitAsync().thenApply(TxnResult::succeeded));
  }

  /**
   * @param transaction sends changes, and answers whether all their keys were as expected
   */
  BulkWriter(Function<List<Change>, CompletableFuture<Boolean>> transaction) {
    this.transaction = transaction;
  }

  static Txn txnOf(PalisadeClient client, List<FenceToken> tokens, List<Change> changes) {
    Txn txn = client.txn();
    tokens.forEach(txn::withFence);
    changes.forEach(change -> change.addTo(txn));
    return txn;
  }

  /** How many changes were acknowledged. */
  long made() {
    return made;
  }

  /** How many were left out, because their key was not as expected. */
  long unmet() {
    return unmet;
  }

  void add(Change change) {
    if (openKeys.contains(change.key())) {
      finish();
    }
    if (batchBytes + change.bytes() > BATCH_BYTES) {
      sendBatch();
    }
    openKeys.add(change.key());
    batch.add(change);
    freesRoom |= change.addedBytes() < 0;
    batchBytes += change.bytes();
    openBytes += change.bytes();
    int most = change.bytes() > BATCH_BYTES ? MOST_BYTES / 2 : MOST_BYTES;
    while (!sent.isEmpty() && openBytes > most) {
      await(sent.removeFirst());
    }
  }

  /** Waits for all changes so far. */
  void finish() {
    sendBatch();
    while (!sent.isEmpty()) {
      await(sent.removeFirst());
    }
  }

  /** Adds to a failure how much was written before it. */
  CommandFailed stoppedBy(Exception cause) {
    for (Sent each : sent) {
      made += each.answer.exceptionally(_ -> false).join() ? each.changes.size() : 0;
    }
    return Failures.of(cause)
        .followedBy(
            "; wrote %,d keys before that, and you can run the command again".formatted(made));
  }

  private void sendBatch() {
    if (!batch.isEmpty()) {
      send(batch, 0);
      batch = new ArrayList<>();
      batchBytes = 0;
    }
  }

  private void send(List<Change> changes, int refusals) {
    sent.add(new Sent(changes, refusals, transaction.apply(changes)));
  }

  private void await(Sent oldest) {
    boolean succeeded;
    try {
      succeeded = oldest.answer.join();
    } catch (CompletionException e) {
      // The changes that free a quota may have been sent again, and so be behind these.
      boolean mayPass =
          e.getCause() instanceof OverloadedException
              || (e.getCause() instanceof OverQuotaException && freesRoom);
      if (!mayPass || oldest.refusals == MOST_REFUSALS) {
        throw e;
      }
      if (e.getCause() instanceof OverloadedException overload) {
        LockSupport.parkNanos(overload.retryAfter().toNanos() / (1 + sent.size()));
      }
      send(oldest.changes, oldest.refusals + 1);
      return;
    }
    if (!succeeded && oldest.changes.size() > 1) {
      oldest.changes.forEach(change -> send(List.of(change), 0));
      return;
    }
    made += succeeded ? oldest.changes.size() : 0;
    unmet += succeeded ? 0 : 1;
    for (Change change : oldest.changes) {
      openKeys.remove(change.key());
      openBytes -= change.bytes();
    }
  }
}
