package dev.palisade.harness.internal.palisade;

import dev.palisade.client.KeyRange;
import dev.palisade.client.OperationResult;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.RangeQuery;
import dev.palisade.client.RangeResult;
import dev.palisade.client.RefusedException;
import dev.palisade.client.Txn;
import dev.palisade.harness.client.internal.ListClient;
import java.time.Duration;
import java.util.List;

/** Transactions on lists through the Java client, which finds the leader and repeats its calls. */
record ListsAtLeader(PalisadeClient client) implements ListClient.Store {
  @Override
  public List<List<ListClient.Key>> run(List<ListClient.Step> steps, Duration timeout) {
    Txn txn = client.txn().whole().withTimeout(timeout);
    for (ListClient.Step step : steps) {
      if (step.isRead()) {
        txn.thenRange(RangeQuery.over(KeyRange.prefix(step.key())));
      } else {
        txn.thenPut(step.key(), "");
      }
    }
    if (steps.stream().allMatch(ListClient.Step::isRead)) {
      txn.asRead();
    }
    return txn.commit().results().stream().map(ListsAtLeader::keys).toList();
  }

  private static List<ListClient.Key> keys(OperationResult result) {
    return result instanceof RangeResult range
        ? range.kvs().stream()
            .map(kv -> new ListClient.Key(kv.key().asText(), kv.createRevision(), kv.version()))
            .toList()
        : List.of();
  }

  @Override
  public boolean isRefusal(RuntimeException failure) {
    return failure instanceof RefusedException;
  }

  @Override
  public void close() {
    client.close();
  }
}
