package dev.palisade.kv.backup.archive;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds a base without listing them all. A target lists only forwards, so the search doubles its
 * stride until it has passed the base, and then halves it. Not thread-safe.
 */
final class BaseSearch {
  /** Holds for all bases up to some base, and for no later one. */
  interface Condition {
    boolean holdsFor(Base base) throws IOException;
  }

  private final Archive archive;
  private final Consumer<Archive.DamagedException> damaged;

  /** Adjacent bases, among which the last search ended. */
  private List<Base> lastPage = List.of();

  BaseSearch(Archive archive, Consumer<Archive.DamagedException> damaged) {
    this.archive = archive;
    this.damaged = damaged;
  }

  /** The last base for which the condition holds; it passes over those that it finds damaged. */
  @Nullable Base last(Condition condition) throws IOException {
    Base found = null;
    long low = 0;
    long high = Long.MAX_VALUE;
    long stride = 0;
    for (long from = 0; low < high; ) {
      List<Base> page = pageFrom(from);
      boolean isLastPage = page.size() < Listing.FIRST_PAGE;
      Base last = lastOf(page, condition);
      if (last == null) {
        high = from;
      } else {
        found = last;
        lastPage = page;
        if (isLastPage || !last.equals(page.getLast())) {
          break;
        }
        low = last.index() + 1;
        stride =
            high == Long.MAX_VALUE
                ? 2 * stride + low - page.getFirst().index()
                : low - page.getFirst().index();
      }
      if (high == Long.MAX_VALUE) {
        from = low + stride;
      } else {
        from = high - low <= stride ? low : low + (high - low) / 2;
      }
    }
    return found;
  }

  /** The last base with a lower index. */
  @Nullable Base before(long index) throws IOException {
    Condition isBefore = base -> base.index() < index;
    Base near = lastOf(lastPage, isBefore);
    return near == null || near.equals(lastPage.getLast()) ? last(isBefore) : near;
  }

  /**
   * The last earlier base that does not need the damaged object. All bases since a file was sent
   * use it.
   */
  @Nullable Base without(Archive.DamagedException damage, Base broken) throws IOException {
    String name = damage.object();
    return before(
        name.startsWith(Names.FILES)
            ? Math.min(broken.index(), Names.numbers(name.substring(0, name.indexOf('-')))[0])
            : broken.index());
  }

  private List<Base> pageFrom(long index) throws IOException {
    Listing<Base> bases = Listing.ofBases(archive, index);
    List<Base> page = new ArrayList<>();
    while (page.size() < Listing.FIRST_PAGE && bases.next() instanceof Base base) {
      page.add(base);
    }
    return page;
  }

  /**
   * A binary search that tries the ends first, since most pages lie on one side of the base. It
   * removes damaged bases from the page.
   */
  private @Nullable Base lastOf(List<Base> page, Condition condition) throws IOException {
    Base found = null;
    List<Base> open = new ArrayList<>(page);
    for (int step = 0; !open.isEmpty(); step++) {
      int at =
          switch (step) {
            case 0 -> open.size() - 1;
            case 1 -> 0;
            default -> open.size() / 2;
          };
      try {
        if (condition.holdsFor(open.get(at))) {
          found = open.get(at);
          open.subList(0, at + 1).clear();
        } else {
          open.subList(at, open.size()).clear();
        }
      } catch (Archive.DamagedException e) {
        damaged.accept(e);
        page.remove(open.remove(at));
      }
    }
    return found;
  }
}
