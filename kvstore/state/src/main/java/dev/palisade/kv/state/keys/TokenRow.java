package dev.palisade.kv.state.keys;

import dev.palisade.kv.state.command.Command.Guard;
import dev.palisade.kv.state.command.MalformedPayloadException;
import dev.palisade.kv.state.command.PayloadReader;
import dev.palisade.kv.state.command.PayloadWriter;
import dev.palisade.kv.state.keys.Revision.CarriedToken;
import dev.palisade.kv.state.store.Batch;
import dev.palisade.kv.state.store.Layout;
import dev.palisade.kv.state.store.RowDamage;
import dev.palisade.kv.state.store.Store;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * The fencing tokens that the writes of a batch carried, for watches. It leaves out their holders
 * to save bytes: the histories of the fences have these names. The row has the same number as the
 * {@link ChangeRow} of the batch, and exists only if there were any tokens. Like that row, it
 * differs between replicas, and is not part of the state hash.
 */
public final class TokenRow {
  private TokenRow() {}

  /**
   * The tokens by revision.
   *
   * @param firstRevision of the batch
   * @throws StateDamagedException if the row is malformed
   */
  public static TreeMap<Long, List<Guard>> read(Store store, long firstRevision) {
    TreeMap<Long, List<Guard>> tokens = new TreeMap<>();
    byte[] key = Layout.key(Layout.TOKENS, firstRevision);
    byte[] row = store.get(key);
    if (row == null) {
      return tokens;
    }
    PayloadReader reader = new PayloadReader(ByteBuffer.wrap(row));
    try {
      while (!reader.atEnd()) {
        long revision = firstRevision + reader.varint();
        List<Guard> guards = new ArrayList<>();
        for (int remaining = reader.count(2); remaining > 0; remaining--) {
          guards.add(new Guard(reader.text(), reader.varint()));
        }
        tokens.put(revision, List.copyOf(guards));
      }
      return tokens;
    } catch (MalformedPayloadException malformed) {
      throw RowDamage.malformed(
          "the tokens from revision " + firstRevision + " on", key, malformed);
    }
  }

  /** Builds a row. */
  static final class Writer {
    private final long first;
    private final PayloadWriter row = new PayloadWriter(64);

    Writer(long firstRevision) {
      first = firstRevision;
    }

    void add(long revision, List<CarriedToken> tokens) {
      row.varint(revision - first);
      row.varint(tokens.size());
      for (CarriedToken carried : tokens) {
        row.text(carried.token().fence());
        row.varint(carried.token().token());
      }
    }

    void put(Batch batch) {
      batch.put(Layout.key(Layout.TOKENS, first), row.toBytes());
    }
  }
}
