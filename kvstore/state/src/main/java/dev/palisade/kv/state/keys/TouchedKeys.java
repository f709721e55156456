package dev.palisade.kv.state.keys;

import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Command.Compare;
import dev.palisade.kv.state.command.Command.TxnOp;
import dev.palisade.kv.state.command.Condition;
import dev.palisade.kv.state.command.Keys;
import dev.palisade.kv.state.command.Step;
import java.util.Arrays;
import java.util.List;

/** Finds the single keys that a command names and will look up. */
public final class TouchedKeys {
  private TouchedKeys() {}

  /** Adds them; some may occur twice. */
  public static void addTo(List<byte[]> keys, Command command) {
    switch (command) {
      case Command.Put put -> keys.add(put.key());
      case Command.Delete delete -> addSingle(keys, delete.range());
      case Command.Txn txn -> {
        for (Compare compare : txn.compares()) {
          keys.add(
              switch (compare) {
                case Compare.Value value -> value.key();
                case Compare.Number number -> number.key();
              });
        }
        for (int i = 0; i < txn.success().size(); i++) {
          boolean isCompared =
              i < txn.compares().size()
                  && txn.success().get(i) instanceof Command.TxnOp.Put put
                  && Arrays.equals(put.key(), txn.compares().get(i).key());
          if (!isCompared) {
            addTo(keys, txn.success().get(i));
          }
        }
      }
      case Command.WholeTxn txn -> addTo(keys, txn.root());
      case Command.Compact _,
          Command.Grant _,
          Command.Release _,
          Command.NoteRefusals _,
          Command.DeclareExternal _,
          Command.Protect _,
          Command.ProtectByLock _,
          Command.Unprotect _,
          Command.OpenSession _,
          Command.CloseSession _,
          Command.ExpireSessions _,
          Command.Freeing _,
          Command.LeaseCommand _,
          Command.LockCommand _,
          Command.AccessCommand _,
          Command.ChangeAccessIf _,
          Command.QuotaCommand _ -> {}
    }
  }

  private static void addTo(List<byte[]> keys, TxnOp op) {
    switch (op) {
      case TxnOp.Put put -> keys.add(put.key());
      case TxnOp.Get get -> keys.add(get.key());
      case TxnOp.Delete delete -> addSingle(keys, delete.range());
      case TxnOp.Range _ -> {}
    }
  }

  private static void addTo(List<byte[]> keys, Step step) {
    switch (step) {
      case Step.Put put -> keys.add(put.key());
      case Step.Get get -> keys.add(get.key());
      case Step.Delete delete -> addSingle(keys, delete.range());
      case Step.Range range -> addSingle(keys, range.range().keys());
      case Step.Choice choice -> {
        for (Condition condition : choice.conditions()) {
          if (condition instanceof Condition.OfKeys compare) {
            addSingle(keys, compare.keys());
          }
        }
        choice.success().forEach(each -> addTo(keys, each));
      }
    }
  }

  private static void addSingle(List<byte[]> keys, Command.KeyRange range) {
    if (Keys.isSingleKey(range)) {
      keys.add(range.from());
    }
  }
}
