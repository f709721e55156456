package dev.palisade.kv.state.fence;

import dev.palisade.kv.state.command.Codes;
import dev.palisade.kv.state.command.Command.Guard;
import dev.palisade.kv.state.command.FenceHistory;
import dev.palisade.kv.state.command.FenceHistory.Refusal;
import dev.palisade.kv.state.command.FenceHistory.Tenure;
import dev.palisade.kv.state.command.MalformedPayloadException;
import dev.palisade.kv.state.command.PayloadReader;
import dev.palisade.kv.state.command.PayloadWriter;
import dev.palisade.kv.state.store.Layout;
import dev.palisade.kv.state.store.NamedRows;
import dev.palisade.kv.state.store.RowDamage;
import dev.palisade.kv.state.store.Store;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** Converts the past of a fence to its row, and back. Stateless, thread-safe. */
public final class FenceHistoryRow implements NamedRows.Format<FenceHistory> {
  /** The least bytes of an entry: its numbers and the lengths of its texts. */
  private static final int LEAST_BYTES = 16;

  /** Reads the past of a fence from a store that contains everything applied so far. */
  public static FenceHistory read(Store store, String fence) {
    byte[] key = Layout.key(Layout.FENCE_HISTORY, fence.getBytes(StandardCharsets.UTF_8));
    byte[] row = store.get(key);
    return row == null ? FenceHistory.EMPTY : new FenceHistoryRow().ofRow(key, row);
  }

  @Override
  public byte[] rowOf(FenceHistory history) {
    PayloadWriter row = new PayloadWriter(256);
    row.varint(history.tokens().size());
    for (Tenure each : history.tokens()) {
      row.varint(each.token());
      row.text(each.holder());
      Guard parent = each.parent();
      row.bool(parent != null);
      if (parent != null) {
        row.text(parent.fence());
        row.varint(parent.token());
      }
      row.number64(each.sinceHlc());
      row.varint(each.lastRevision());
      row.number64(each.untilHlc());
    }
    row.varint(history.refusals().size());
    for (Refusal each : history.refusals()) {
      row.varint(each.token());
      row.number8(Codes.of(each.reason()));
      row.text(each.holder());
      row.varint(each.currentToken());
      row.text(each.currentHolder());
      row.number64(each.firstHlc());
      row.number64(each.lastHlc());
      row.varint(each.times());
    }
    return row.toBytes();
  }

  @Override
  public FenceHistory ofRow(byte[] key, byte[] bytes) {
    try {
      PayloadReader row = new PayloadReader(ByteBuffer.wrap(bytes));
      List<Tenure> tokens = new ArrayList<>();
      for (int remaining = row.count(LEAST_BYTES); remaining > 0; remaining--) {
        long token = row.varint();
        String holder = row.text();
        Guard parent = row.bool() ? new Guard(row.text(), row.varint()) : null;
        tokens.add(new Tenure(token, holder, parent, row.number64(), row.varint(), row.number64()));
      }
      List<Refusal> refusals = new ArrayList<>();
      for (int remaining = row.count(LEAST_BYTES); remaining > 0; remaining--) {
        refusals.add(
            new Refusal(
                row.varint(),
                Codes.reason(row),
                row.text(),
                row.varint(),
                row.text(),
                row.number64(),
                row.number64(),
                row.varint()));
      }
      row.requireEnd();
      return new FenceHistory(tokens, refusals);
    } catch (MalformedPayloadException malformed) {
      throw RowDamage.malformed("the history of a fence", key, malformed);
    }
  }
}
