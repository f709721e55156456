package dev.palisade.kv.state.fence;

import dev.palisade.kv.state.command.LockKeys;
import dev.palisade.kv.state.command.Outcome.FenceState;
import dev.palisade.kv.state.command.Protector;
import dev.palisade.kv.state.command.Query;
import dev.palisade.kv.state.store.Layout;
import dev.palisade.kv.state.store.Rules;
import dev.palisade.kv.state.store.Store;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Lists all fences by name, and then all protected prefixes, in pages. It reads the rows of a
 * store, which may be a view: a page can be long, and writers must not wait for it.
 */
public final class FenceList {
  private FenceList() {}

  /** The requested page of a store at this revision. */
  public static Query.Answer page(Store store, Query.ListFences list, long revision, Rules rules) {
    FencePage page = new FencePage(list.limit());
    List<FenceState> fences =
        list.afterPrefix().length == 0 ? fences(store, list.afterFence(), page) : List.of();
    List<Query.Protection> protections =
        page.isFull() ? List.of() : protections(store, list.afterPrefix(), page, rules);
    return new Query.Answer.FencesListed(fences, protections, page.isFull(), revision);
  }

  public static List<Query.Protection> firstProtections(Store store, int most, Rules rules) {
    return protections(store, new byte[0], new FencePage(most), rules);
  }

  private static List<FenceState> fences(Store store, String after, FencePage page) {
    List<FenceState> found = new ArrayList<>();
    try (Store.Cursor rows = FenceTable.after(store, after)) {
      for (; rows.valid(); rows.next()) {
        FenceState state = FenceTable.ofRow(rows.key(), rows.value());
        if (!page.take(rows.key().length + rows.value().length)) {
          break;
        }
        found.add(state);
      }
    }
    return found;
  }

  private static List<Query.Protection> protections(
      Store store, byte[] after, FencePage page, Rules rules) {
    List<Query.Protection> found = new ArrayList<>();
    byte[] key = Protections.keyOf(after);
    byte[] from = after.length == 0 ? key : Arrays.copyOf(key, key.length + 1);
    try (Store.Cursor rows =
        store.scan(from, Layout.endOf(Layout.PROTECTIONS), Store.Direction.ASCENDING)) {
      for (; rows.valid(); rows.next()) {
        byte[] prefix = Layout.rest(rows.key());
        Protector by = Protections.ofRow(rows.value());
        if (!page.take(Protections.costOf(prefix, by))) {
          break;
        }
        if (rules.provesStrictly() && by instanceof LockKeys lock) {
          by = new LockKeys(lock.key(), true); // Whatever its row says.
        }
        found.add(new Query.Protection(prefix, by));
      }
    }
    return found;
  }
}
