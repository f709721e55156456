package dev.palisade.kv.etcd.auth;

import com.google.protobuf.ByteString;
import dev.palisade.kv.access.Verb;
import dev.palisade.kv.etcd.call.FenceKeys;
import dev.palisade.proto.etcd.Permission;
import dev.palisade.proto.kv.AccessRange;
import dev.palisade.proto.kv.AccessRole;
import dev.palisade.proto.kv.AccessRule;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Converts between the permissions of etcd and the rules of a role. A permission is a rule that
 * reads or writes keys. The keys below {@code palisade/fences/} stand for fences, so a permission
 * on them also covers those fences. Whatever else a role allows, etcd neither sees nor changes.
 */
final class Permissions {
  /** As the end of a range. */
  private static final ByteString NO_END = ByteString.copyFrom(new byte[1]);

  private static final ByteString FENCES = ByteString.copyFromUtf8(FenceKeys.PREFIX);
  private static final ByteString AFTER_FENCES =
      ByteString.copyFromUtf8(FenceKeys.PREFIX.replaceFirst("/$", "0"));
  private static final Comparator<ByteString> ORDER =
      ByteString.unsignedLexicographicalComparator();

  private static final List<String> READING = words(Verb.READ, Verb.WATCH);
  private static final List<String> TAKING = words(Verb.FENCE_GRANT, Verb.FENCE_RELEASE);
  private static final List<String> ON_FENCES =
      words(Verb.READ, Verb.WRITE, Verb.FENCE_GRANT, Verb.FENCE_RELEASE);

  private Permissions() {}

  /** The keys that a request names; null if there are none. */
  static @Nullable AccessRange keysOf(ByteString key, ByteString rangeEnd) {
    AccessRange.Builder keys = AccessRange.newBuilder().setFrom(key);
    if (rangeEnd.isEmpty()) {
      return key.isEmpty() ? null : keys.setTo(key.concat(NO_END)).build();
    }
    if (rangeEnd.equals(NO_END)) {
      return keys.build();
    }
    return ORDER.compare(key, rangeEnd) < 0 ? keys.setTo(rangeEnd).build() : null;
  }

  /** The permissions of a role, by their first key. */
  static List<Permission> of(AccessRole role) {
    Map<AccessRange, Permission.Type> types = new LinkedHashMap<>();
    for (AccessRule rule : role.getRulesList()) {
      Permission.Type type = typeOf(rule);
      if (type != null) {
        types.merge(rule.getKeys(), type, (a, b) -> a == b ? a : Permission.Type.READWRITE);
      }
      if (has(rule, Verb.ADMIN)) {
        types.put(AccessRange.getDefaultInstance(), Permission.Type.READWRITE);
      }
    }
    return types.entrySet().stream()
        .map(each -> permission(each.getValue(), each.getKey()))
        .sorted(Comparator.comparing(Permission::getKey, ORDER))
        .toList();
  }

  /** The role with this permission, instead of the one that it had on exactly these keys. */
  static AccessRole granted(AccessRole role, Permission.Type type, AccessRange keys) {
    AccessRule.Builder rule = AccessRule.newBuilder().setKeys(keys);
    AccessRange fences = fencesIn(keys);
    if (fences != null) {
      rule.setFences(fences);
    }
    if (type != Permission.Type.WRITE) {
      rule.addAllVerbs(READING);
    }
    if (type != Permission.Type.READ) {
      rule.addVerbs(Verb.WRITE.word()).addAllVerbs(fences == null ? List.of() : TAKING);
    }
    return revoked(role, keys).toBuilder().addRules(rule).build();
  }

  /** The role without its permission on exactly these keys; an equal one if it has none. */
  static AccessRole revoked(AccessRole role, AccessRange keys) {
    AccessRole.Builder rest = role.toBuilder().clearRules();
    for (AccessRule rule : role.getRulesList()) {
      boolean isThatPermission = typeOf(rule) != null && rule.getKeys().equals(keys);
      rest.addAllRules(isThatPermission ? besidesPermission(rule) : List.of(rule));
    }
    return rest.build();
  }

  /** What a rule allows in addition to its permission. */
  private static List<AccessRule> besidesPermission(AccessRule rule) {
    List<AccessRule> rest = new ArrayList<>();
    List<String> others =
        rule.getVerbsList().stream()
            .filter(verb -> !READING.contains(verb) && !ON_FENCES.contains(verb))
            .toList();
    if (!others.isEmpty()) {
      rest.add(AccessRule.newBuilder().addAllVerbs(others).setKeys(rule.getKeys()).build());
    }
    if (rule.hasFences() && !rule.getFences().equals(fencesIn(rule.getKeys()))) {
      List<String> verbs = rule.getVerbsList().stream().filter(ON_FENCES::contains).toList();
      rest.add(AccessRule.newBuilder().addAllVerbs(verbs).setFences(rule.getFences()).build());
    }
    return rest;
  }

  /** The fences for which some of these keys stand; null for none. */
  private static @Nullable AccessRange fencesIn(AccessRange keys) {
    ByteString from = ORDER.compare(keys.getFrom(), FENCES) > 0 ? keys.getFrom() : FENCES;
    boolean endsAmongThem = keys.hasTo() && ORDER.compare(keys.getTo(), AFTER_FENCES) < 0;
    ByteString to = endsAmongThem ? keys.getTo() : AFTER_FENCES;
    if (ORDER.compare(from, to) >= 0) {
      return null;
    }
    AccessRange.Builder names = AccessRange.newBuilder().setFrom(from.substring(FENCES.size()));
    return (endsAmongThem ? names.setTo(to.substring(FENCES.size())) : names).build();
  }

  /** Null if the rule is not a permission. */
  private static Permission.@Nullable Type typeOf(AccessRule rule) {
    if (!rule.hasKeys()) {
      return null;
    }
    if (has(rule, Verb.READ)) {
      return has(rule, Verb.WRITE) ? Permission.Type.READWRITE : Permission.Type.READ;
    }
    return has(rule, Verb.WRITE) ? Permission.Type.WRITE : null;
  }

  private static Permission permission(Permission.Type type, AccessRange keys) {
    ByteString end = keys.hasTo() ? keys.getTo() : NO_END;
    boolean isOneKey = keys.hasTo() && end.equals(keys.getFrom().concat(NO_END));
    return Permission.newBuilder()
        .setPermType(type)
        .setKey(keys.getFrom())
        .setRangeEnd(isOneKey ? ByteString.EMPTY : end)
        .build();
  }

  private static boolean has(AccessRule rule, Verb verb) {
    return rule.getVerbsList().contains(verb.word());
  }

  private static List<String> words(Verb... verbs) {
    return Stream.of(verbs).map(Verb::word).toList();
  }
}
