package dev.palisade.kv.state.auth;

import dev.palisade.kv.access.Caller;
import dev.palisade.kv.access.Interval;
import dev.palisade.kv.access.Policy;
import dev.palisade.kv.access.Principal;
import dev.palisade.kv.access.Role;
import dev.palisade.kv.access.Rule;
import dev.palisade.kv.access.Verb;
import dev.palisade.kv.state.store.Batch;
import dev.palisade.kv.state.store.Layout;
import dev.palisade.kv.state.store.StateHash;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Since which revision each right to watch has existed. The verb {@code watch} shows the changes
 * from then on, also to a client that reconnects; earlier ones need {@code read}.
 *
 * <p>A role has a revision for each of its rules, and a principal one for each of its roles; the
 * later of the two counts. A revision that is not recorded is 0. Only the applying thread may call
 * the methods.
 */
final class WatchRights {
  /** Kinds of rows in {@link Layout#ACCESS}. On disk, never renumber. */
  private static final byte OF_ROLE = 3;

  private static final byte OF_PRINCIPAL = 4;

  /** Keys that may be watched from a revision on. */
  private record Span(Interval keys, long fromRevision) {}

  private final StateHash hash;

  /** The stored rows; none has only zeros. */
  private final TreeMap<byte[], byte[]> rows = new TreeMap<>(Arrays::compareUnsigned);

  WatchRights(StateHash hash) {
    this.hash = hash;
  }

  /** Keeps a stored row if it is one of these, and returns whether it is. */
  boolean load(byte[] key, byte[] row) {
    boolean isOwn = key[1] == OF_ROLE || key[1] == OF_PRINCIPAL;
    if (isOwn) {
      rows.put(key, row);
    }
    return isOwn;
  }

  /** Whether there are rows. A restored cluster has them before its feature level has risen. */
  boolean isInUse() {
    return !rows.isEmpty();
  }

  /**
   * Records a change of these roles and principals.
   *
   * @param fromRevision the first one after the change
   */
  void changed(Policy before, Policy now, Names names, long fromRevision, Batch batch) {
    for (String name : names.roles()) {
      List<Span> earlier = spansOf(before.role(name), 0);
      List<Long> revisions = new ArrayList<>();
      for (Rule rule : rulesOf(now.role(name))) {
        Interval keys = keysOf(rule, Verb.WATCH);
        revisions.add(keys == null ? 0 : Math.min(fromRevision, firstCovering(earlier, keys)));
      }
      store(key(OF_ROLE, name), revisions, batch);
    }
    for (String name : names.principals()) {
      List<String> earlier = rolesOf(before.principal(name));
      List<Long> revisions = new ArrayList<>();
      for (String role : rolesOf(now.principal(name))) {
        int at = earlier.indexOf(role);
        // If the role allows watching only later, its rule has a later revision than this one.
        long ofNewRole = spansOf(now.role(role), 0).isEmpty() ? 0 : fromRevision;
        revisions.add(at < 0 ? ofNewRole : revisionAt(key(OF_PRINCIPAL, name), at));
      }
      store(key(OF_PRINCIPAL, name), revisions, batch);
    }
  }

  /** The roles and principals that a command defines, changes or drops. */
  record Names(Collection<String> roles, Collection<String> principals) {}

  /** The first revision at which a caller that may watch these keys may start. */
  long firstRevision(Policy policy, Caller caller, Interval keys) {
    if (!policy.isEnforced()
        || caller instanceof Caller.Node
        || policy.rightsOf(caller).allowsKeys(Verb.READ, keys)) {
      return 0;
    }
    List<String> roles = rolesOf(policy.principal(caller.owner()));
    List<Span> spans = new ArrayList<>();
    for (int i = 0; i < roles.size(); i++) {
      Role role = policy.role(roles.get(i));
      spans.addAll(spansOf(role, revisionAt(key(OF_PRINCIPAL, caller.owner()), i)));
      for (Rule rule : rulesOf(role)) {
        Interval readable = keysOf(rule, Verb.READ);
        if (readable != null) {
          spans.add(new Span(readable, 0));
        }
      }
    }
    return firstCovering(spans, keys);
  }

  private List<Span> spansOf(@Nullable Role role, long notBeforeRevision) {
    List<Span> spans = new ArrayList<>();
    for (int i = 0; role != null && i < role.rules().size(); i++) {
      Interval keys = keysOf(role.rules().get(i), Verb.WATCH);
      if (keys != null) {
        long ofRule = revisionAt(key(OF_ROLE, role.name()), i);
        spans.add(new Span(keys, Math.max(ofRule, notBeforeRevision)));
      }
    }
    return spans;
  }

  /** From which revision on the spans together cover all these keys; the highest long for never. */
  private static long firstCovering(List<Span> spans, Interval keys) {
    List<Span> sorted =
        spans.stream().sorted(Comparator.comparingLong(Span::fromRevision)).toList();
    List<Interval> intervals = sorted.stream().map(Span::keys).toList();
    int low = 0;
    int high = sorted.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (keys.isCoveredBy(intervals.subList(0, middle + 1))) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return low == sorted.size() ? Long.MAX_VALUE : sorted.get(low).fromRevision();
  }

  private static @Nullable Interval keysOf(Rule rule, Verb verb) {
    return rule.verbs().contains(verb) ? rule.keys() : null;
  }

  private static List<Rule> rulesOf(@Nullable Role role) {
    return role == null ? List.of() : role.rules();
  }

  private static List<String> rolesOf(@Nullable Principal principal) {
    return principal == null ? List.of() : principal.roles();
  }

  private long revisionAt(byte[] key, int index) {
    byte[] row = rows.get(key);
    return row == null ? 0 : ByteBuffer.wrap(row).getLong(Long.BYTES * index);
  }

  private void store(byte[] key, List<Long> revisions, Batch batch) {
    byte[] before = rows.remove(key);
    if (before != null) {
      hash.subtract(Layout.ACCESS, key, before);
    }
    if (revisions.stream().anyMatch(revision -> revision != 0)) {
      ByteBuffer row = ByteBuffer.allocate(Long.BYTES * revisions.size());
      revisions.forEach(row::putLong);
      rows.put(key, row.array());
      hash.add(Layout.ACCESS, key, row.array());
      batch.put(key, row.array());
    } else if (before != null) {
      batch.delete(key);
    }
  }

  private static byte[] key(byte kind, String name) {
    byte[] utf8 = name.getBytes(StandardCharsets.UTF_8);
    return ByteBuffer.allocate(2 + utf8.length).put(Layout.ACCESS).put(kind).put(utf8).array();
  }
}
