package dev.palisade.harness.internal.revision;

import java.util.List;

/**
 * A version of a key, as etcd's {@code KeyValue}. A deletion has only its key and its revision.
 *
 * @param key without the prefix of its workload
 * @param lease 0 for none
 */
public record Pair(
    String key, String value, long createRevision, long modRevision, long version, long lease) {

  /** The form in a history: the list of its components. */
  public List<Object> recorded() {
    return List.of(key, value, createRevision, modRevision, version, lease);
  }

  static List<Pair> parseAll(List<?> recorded) {
    return recorded.stream().map(Pair::parse).toList();
  }

  static Pair parse(Object recorded) {
    if (recorded instanceof List<?> parts
        && parts.size() == 6
        && parts.get(0) instanceof String key
        && parts.get(1) instanceof String value
        && parts.get(2) instanceof Long created
        && parts.get(3) instanceof Long modified
        && parts.get(4) instanceof Long version
        && parts.get(5) instanceof Long lease) {
      return new Pair(key, value, created, modified, version, lease);
    }
    throw new IllegalArgumentException(
        "invalid pair %s in the history; expected [key, value, create revision, mod revision, version, lease]"
            .formatted(recorded));
  }

  boolean isDeletion() {
    return version == 0;
  }

  @Override
  public String toString() {
    return isDeletion()
        ? "the deletion of %s at revision %d".formatted(key, modRevision)
        : "%s='%s' at revision %d (created %d, version %d, lease %x)"
            .formatted(key, value, modRevision, createRevision, version, lease);
  }
}
