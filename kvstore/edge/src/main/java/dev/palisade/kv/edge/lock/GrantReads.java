package dev.palisade.kv.edge.lock;

import com.google.protobuf.ByteString;
import dev.palisade.kv.access.Proof;
import dev.palisade.kv.edge.wire.WireOutcomes;
import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.auth.Needs;
import dev.palisade.kv.state.command.Limits;
import dev.palisade.kv.state.command.Query;
import dev.palisade.kv.state.lock.Place;
import dev.palisade.proto.kv.AcquireRequest;
import dev.palisade.proto.kv.KeyRead;
import dev.palisade.proto.kv.LockMode;
import dev.palisade.proto.kv.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Reads the keys that a client wants with its lock. This only saves the client a call, so it leaves
 * out every key that it cannot read cheaply. Only the applying thread reads.
 */
public final class GrantReads {
  private static final int MAX_KEYS = 16;
  private static final int MAX_BYTES = 16 << 10;

  private final Supplier<KvStateMachine> state;
  private final Predicate<Runnable> tryGet;

  /**
   * @param tryGet runs reads, or declines while they would wait for the disk
   */
  public GrantReads(Supplier<KvStateMachine> state, Predicate<Runnable> tryGet) {
    this.state = state;
    this.tryGet = tryGet;
  }

  /**
   * @throws IllegalArgumentException if the request may not name these keys
   */
  public static void check(AcquireRequest acquire) {
    if (acquire.getReadKeysCount() > 0 && acquire.getMode() == LockMode.PERMITS) {
      throw new IllegalArgumentException(
          "read_keys is set with PERMITS, whose holders write at the same time; get the keys instead");
    }
    check(acquire.getReadKeysList());
  }

  static void check(List<ByteString> keys) {
    if (keys.size() > MAX_KEYS) {
      throw new IllegalArgumentException(
          "%,d keys to read with a lock; give at most %d".formatted(keys.size(), MAX_KEYS));
    }
    for (ByteString key : keys) {
      if (key.isEmpty() || key.size() > Limits.KEY_BYTES) {
        throw new IllegalArgumentException(
            "a key to read with a lock has %,d bytes; give 1 to %,d"
                .formatted(key.size(), Limits.KEY_BYTES));
      }
    }
  }

  /** The values of these keys; none unless the place holds its lock now. */
  public List<KeyRead> read(String lock, long ticket, List<ByteString> keys, Proof proof) {
    List<KeyRead> reads = new ArrayList<>();
    if (state.get().ownership().place(lock, ticket) instanceof Place place && place.isHeld()) {
      boolean unused = tryGet.test(() -> readInto(reads, keys, proof));
    }
    return reads;
  }

  private void readInto(List<KeyRead> reads, List<ByteString> keys, Proof proof) {
    KvStateMachine machine = state.get();
    int leftBytes = MAX_BYTES;
    for (int i = 0; i < keys.size(); i++) {
      Query.Get get = new Query.Get(keys.get(i).toByteArray(), new Query.At.Newest());
      if (machine.policy().isEnforced()
          && machine.denialOf(machine.policy().callerOf(proof), Needs.of(get)) != null) {
        continue;
      }
      int bytes = get.key().length + machine.valueBytesOf(get.key());
      if (bytes <= leftBytes) {
        leftBytes -= bytes;
        Result.Builder found = Result.newBuilder();
        WireOutcomes.write(machine.read(get), false, machine.revision(), found);
        reads.add(KeyRead.newBuilder().setIndex(i).setGet(found.getGet()).build());
      }
    }
  }
}
