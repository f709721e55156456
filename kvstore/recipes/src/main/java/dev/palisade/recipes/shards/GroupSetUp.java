package dev.palisade.recipes.shards;

import dev.palisade.client.AcquireOptions;
import dev.palisade.client.Bytes;
import dev.palisade.client.FenceToken;
import dev.palisade.client.InvalidRequestException;
import dev.palisade.client.KeyRange;
import dev.palisade.client.KeyValue;
import dev.palisade.client.LockHandle;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.PalisadeException;
import dev.palisade.client.Txn;
import dev.palisade.recipes.internal.StoredForm;
import dev.palisade.recipes.shards.GroupKeys.Definition;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiFunction;
import java.util.stream.IntStream;

/**
 * Creates, grows and deletes a group, under a lock. The definition is written after all its
 * protections and deleted before any, so members never work on a group that is half there.
 */
final class GroupSetUp {
  private static final int BATCH = 512;
  private static final String HOLDER = "set-up";

  private final PalisadeClient client;
  private final GroupKeys keys;

  GroupSetUp(PalisadeClient client, GroupKeys keys) {
    this.client = client;
    this.keys = keys;
  }

  /**
   * Creates the group unless it exists, and returns the revision of its definition.
   *
   * @throws IllegalStateException if it has another definition, or does not fit
   */
  long ensure(Definition wanted) {
    KeyValue stored = read().orElseGet(() -> create(wanted));
    Definition found = StoredForm.read(stored, Definition.class);
    if (found.shards() != wanted.shards()) {
      throw new IllegalStateException(
          "%s has %d shards, but this member expects %d; give it the same number, or stop all members and call Shards.grow"
              .formatted(keys.subject(), found.shards(), wanted.shards()));
    }
    if (found.protect() != wanted.protect()) {
      throw new IllegalStateException(
          "%s is %s; give all members the same options"
              .formatted(
                  keys.subject(),
                  found.protect()
                      ? "protected, but this member has unprotected()"
                      : "unprotected, but this member lacks unprotected()"));
    }
    return stored.modRevision();
  }

  private KeyValue create(Definition wanted) {
    try (LockHandle held = lock()) {
      if (read().isEmpty()) {
        define(held, 0, wanted);
      }
      return read().orElseThrow();
    }
  }

  void grow(int shards) {
    try (LockHandle held = lock()) {
      Definition found =
          StoredForm.read(
              read()
                  .orElseThrow(() -> new IllegalStateException(keys.subject() + " does not exist")),
              Definition.class);
      if (shards < found.shards()) {
        throw new IllegalArgumentException(
            "%s has %d shards, and cannot shrink to %d; use a group with a new name"
                .formatted(keys.subject(), found.shards(), shards));
      }
      if (shards > found.shards()) {
        whileEmpty(held, client.txn());
        define(held, found.shards(), new Definition(shards, found.protect()));
      }
    }
  }

  void delete() {
    try (LockHandle held = lock()) {
      whileEmpty(held, client.txn().thenDelete(keys.definition()));
      attempted().ifPresent(most -> free(held, 0, most));
      held.commit(client.txn().thenDelete(KeyRange.prefix(keys.root())));
    }
  }

  private void define(LockHandle held, int firstNew, Definition wanted) {
    Optional<Definition> before = attempted();
    int most = Math.max(wanted.shards(), before.map(Definition::shards).orElse(0));
    noteAttempt(held, Optional.of(new Definition(most, wanted.protect())));
    for (int from = firstNew; wanted.protect() && from < wanted.shards(); from += BATCH) {
      int end = Math.min(from + BATCH, wanted.shards());
      try {
        forEach(
            held,
            from,
            end,
            (shard, token) -> client.fences().protectAsync(prefixOf(shard), token.fence()));
      } catch (PalisadeException refusal) {
        try {
          free(held, firstNew, new Definition(end, true));
          noteAttempt(held, before);
        } catch (PalisadeException another) {
          refusal.addSuppressed(another);
          throw refusal;
        }
        throw new IllegalStateException(
            "could not protect the %d shards of %s; use fewer, or unprotected(). The store said: %s"
                .formatted(wanted.shards(), keys.subject(), refusal.getMessage()),
            refusal);
      }
    }
    whileEmpty(held, client.txn().thenPut(keys.definition(), StoredForm.write(wanted)));
  }

  private Optional<Definition> attempted() {
    return client.get(keys.fences()).kv().map(pair -> StoredForm.read(pair, Definition.class));
  }

  private void noteAttempt(LockHandle held, Optional<Definition> most) {
    Txn txn = client.txn().withFence(held);
    most.ifPresentOrElse(
        value -> txn.thenPut(keys.fences(), StoredForm.write(value)),
        () -> txn.thenDelete(keys.fences()));
    txn.commit();
  }

  private void free(LockHandle held, int first, Definition most) {
    for (int from = first; from < most.shards(); from += BATCH) {
      forEach(
          held,
          from,
          Math.min(from + BATCH, most.shards()),
          (shard, token) ->
              (most.protect() ? unprotect(shard, token) : CompletableFuture.completedFuture(0L))
                  .thenCompose(revision -> client.fences().releaseAsync(token)));
    }
  }

  /** The store calls it invalid if the prefix is not protected, as after a failed attempt. */
  private CompletableFuture<Long> unprotect(int shard, FenceToken token) {
    return client
        .fences()
        .unprotectAsync(prefixOf(shard), List.of(token))
        .exceptionallyCompose(
            failure ->
                failure instanceof InvalidRequestException
                    ? CompletableFuture.completedFuture(0L)
                    : CompletableFuture.failedFuture(failure));
  }

  /**
   * Takes the fence of each shard, and does something with it. These tokens are children of the
   * lock's: they end with it, and a process that has lost the lock gets none.
   */
  private void forEach(
      LockHandle held,
      int from,
      int toExclusive,
      BiFunction<Integer, FenceToken, CompletableFuture<Long>> action) {
    CompletableFuture<?>[] calls =
        IntStream.range(from, toExclusive)
            .mapToObj(
                shard ->
                    client
                        .fences()
                        .grantChildAsync(held.token(), keys.fence(shard), HOLDER)
                        .thenCompose(token -> action.apply(shard, token)))
            .toArray(CompletableFuture<?>[]::new);
    try {
      CompletableFuture.allOf(calls).join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof PalisadeException failure ? failure : e;
    }
  }

  private void whileEmpty(LockHandle held, Txn change) {
    if (!change.withFence(held).ifEmpty(KeyRange.prefix(keys.members())).commit().succeeded()) {
      throw new IllegalStateException(
          "%s has members; stop those below '%s' first".formatted(keys.subject(), keys.members()));
    }
  }

  private Bytes prefixOf(int shard) {
    return Bytes.of(keys.data(shard));
  }

  private Optional<KeyValue> read() {
    return client.get(keys.definition()).kv();
  }

  private LockHandle lock() {
    return client.locks().acquire(keys.setUpLock(), AcquireOptions.standard());
  }
}
