package dev.palisade.recipes.shards;

import dev.palisade.client.Changes;
import dev.palisade.client.KeyValue;
import dev.palisade.client.ViewSnapshot;
import dev.palisade.recipes.internal.StoredForm;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A group's keys at one revision, in the form in which a member looks them up. Not thread-safe. */
final class GroupState {
  private final GroupKeys keys;
  private final SortedMap<String, KeyValue> members = new TreeMap<>();
  private final Map<Integer, KeyValue> owners = new HashMap<>();
  private long revision;
  private @Nullable KeyValue storedPlan;
  private @Nullable Plan plan;

  GroupState(GroupKeys keys) {
    this.keys = keys;
  }

  void apply(ViewSnapshot now, List<Changes.Change> changes) {
    revision = now.revision();
    for (Changes.Change change : changes) {
      String key = change.key().asText();
      KeyValue pair = change.now().orElse(null);
      if (key.startsWith(keys.owners())) {
        String shard = key.substring(keys.owners().length());
        if (shard.length() < 7 && !shard.isEmpty() && shard.chars().allMatch(Character::isDigit)) {
          owners.compute(Integer.valueOf(shard), (id, before) -> pair);
        }
      } else if (key.startsWith(keys.members())) {
        members.compute(key.substring(keys.members().length()), (name, before) -> pair);
      } else if (key.equals(keys.plan())) {
        storedPlan = pair;
        plan = null;
      }
    }
  }

  /** That of the last change. */
  long revision() {
    return revision;
  }

  SortedMap<String, KeyValue> members() {
    return members;
  }

  @Nullable KeyValue owner(int shard) {
    return owners.get(shard);
  }

  /**
   * Parses the plan when it is first needed.
   *
   * @throws IllegalStateException if it has another form
   */
  Plan plan() {
    if (plan == null) {
      plan = storedPlan == null ? Plan.EMPTY : StoredForm.read(storedPlan, Plan.class);
    }
    return plan;
  }

  /** 0 without a plan. */
  long planRevision() {
    return storedPlan == null ? 0 : storedPlan.modRevision();
  }
}
