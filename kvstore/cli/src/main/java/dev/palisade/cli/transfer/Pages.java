package dev.palisade.cli.transfer;

import com.google.common.collect.AbstractIterator;
import dev.palisade.client.Bytes;
import dev.palisade.client.KeyRange;
import dev.palisade.client.KeyValue;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.RangeQuery;
import dev.palisade.client.RangeResult;
import dev.palisade.client.ReadOptions;
import java.util.Collections;
import java.util.Iterator;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The keys of a range at one revision. The cluster reads the next page while one is used. */
final class Pages extends AbstractIterator<KeyValue> {
  private final PalisadeClient client;
  private final RangeQuery query;
  private final long revision;
  private Iterator<KeyValue> page = Collections.emptyIterator();
  private @Nullable CompletableFuture<RangeResult> next;

  Pages(PalisadeClient client, Bytes prefix, ReadOptions at) {
    this(client, below(prefix), at);
  }

  Pages(PalisadeClient client, KeyRange keys, ReadOptions at) {
    this.client = client;
    query = RangeQuery.over(keys);
    RangeResult first = client.range(query, at);
    revision = first.revision();
    next = CompletableFuture.completedFuture(first);
  }

  static KeyRange below(Bytes prefix) {
    return prefix.isEmpty() ? KeyRange.all() : KeyRange.prefix(prefix);
  }

  long revision() {
    return revision;
  }

  @Override
  protected @Nullable KeyValue computeNext() {
    while (!page.hasNext() && next != null) {
      RangeResult result = next.join();
      page = result.kvs().iterator();
      next =
          result.more()
              ? client.rangeAsync(
                  query.after(result.kvs().getLast().key()),
                  ReadOptions.linearizable().atRevision(revision))
              : null;
    }
    return page.hasNext() ? page.next() : endOfData();
  }
}
