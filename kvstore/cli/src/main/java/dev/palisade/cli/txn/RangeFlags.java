package dev.palisade.cli.txn;

import dev.palisade.client.KeyRange;
import dev.palisade.client.RangeQuery;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The flags that sort, filter and shorten a range, alone or in a transaction. */
public final class RangeFlags {
  /** The names that etcdctl uses. */
  enum SortBy {
    KEY(RangeQuery.SortBy.KEY),
    VERSION(RangeQuery.SortBy.VERSION),
    CREATE(RangeQuery.SortBy.CREATE_REVISION),
    MODIFY(RangeQuery.SortBy.MOD_REVISION),
    VALUE(RangeQuery.SortBy.VALUE);

    private final RangeQuery.SortBy target;

    SortBy(RangeQuery.SortBy target) {
      this.target = target;
    }
  }

  enum Order {
    ASCEND,
    DESCEND
  }

  @Option(names = "--limit", paramLabel = "N", description = "At most this many keys.")
  private @Nullable Long limit;

  @Option(
      names = "--sort-by",
      paramLabel = "FIELD",
      description = "Sort by key, version, create, modify or value, before the limit applies.")
  private @Nullable SortBy sortBy;

  @Option(names = "--order", paramLabel = "ORDER", description = "Either ascend or descend.")
  private @Nullable Order order;

  @Option(names = "--descending", description = "The last key first, as with --order descend.")
  private boolean descending;

  @Option(names = "--keys-only", description = "Omit the values.")
  private boolean keysOnly;

  @Option(
      names = {"--count", "--count-only"},
      description = "Print only the number of keys.")
  private boolean count;

  @Option(
      names = "--min-mod-rev",
      paramLabel = "REVISION",
      description = "Only keys that were last written at this revision or later.")
  private @Nullable Long minMod;

  @Option(
      names = "--max-mod-rev",
      paramLabel = "REVISION",
      description = "Only keys that were last written at this revision or earlier.")
  private @Nullable Long maxMod;

  @Option(
      names = "--min-create-rev",
      paramLabel = "REVISION",
      description = "Only keys that were created at this revision or later.")
  private @Nullable Long minCreate;

  @Option(
      names = "--max-create-rev",
      paramLabel = "REVISION",
      description = "Only keys that were created at this revision or earlier.")
  private @Nullable Long maxCreate;

  /** The query of these keys. */
  public RangeQuery query(KeyRange keys) {
    if (descending && order == Order.ASCEND) {
      throw new IllegalArgumentException(
          "--descending and --order ascend cannot be combined; give one of them");
    }
    RangeQuery query = RangeQuery.over(keys);
    query = limit == null ? query : query.limit(limit);
    query = sortBy == null || isInKeyOrder() ? query : query.sortedBy(sortBy.target);
    query = descending || order == Order.DESCEND ? query.descending() : query;
    query = minMod == null ? query : query.minModRevision(minMod);
    query = maxMod == null ? query : query.maxModRevision(maxMod);
    query = minCreate == null ? query : query.minCreateRevision(minCreate);
    query = maxCreate == null ? query : query.maxCreateRevision(maxCreate);
    query = keysOnly ? query.keysOnly() : query;
    return count ? query.countOnly() : query;
  }

  /** Whether the user gave any of these flags. */
  public boolean isAnyGiven() {
    return descending
        || keysOnly
        || count
        || Stream.<@Nullable Object>of(limit, sortBy, order, minMod, maxMod, minCreate, maxCreate)
            .anyMatch(Objects::nonNull);
  }

  /** How many keys the user wants at most. */
  public long mostKeys() {
    return limit == null ? Long.MAX_VALUE : limit;
  }

  public boolean isInKeyOrder() {
    return sortBy == null || sortBy == SortBy.KEY;
  }

  public boolean isKeysOnly() {
    return keysOnly;
  }

  public boolean isCountOnly() {
    return count;
  }
}
