package dev.palisade.recipes.shards;

import dev.palisade.client.KeyRange;
import dev.palisade.recipes.internal.StoredForm;

/** The names of a group's keys and fences. They are in the store: never change one. */
record GroupKeys(String name) {
  /** The value of {@link #definition}. */
  record Definition(int shards, boolean protect) {}

  GroupKeys {
    StoredForm.checkName("group", name);
  }

  String root() {
    return "shards/" + name + "/";
  }

  String definition() {
    return root() + "group";
  }

  /** Says which fences and protections may exist, also after a set-up that was cut short. */
  String fences() {
    return root() + "fences";
  }

  String members() {
    return root() + "members/";
  }

  String owners() {
    return root() + "owners/";
  }

  String plan() {
    return root() + "plan";
  }

  /**
   * The definition, the members, the owners and the plan. The shards' own keys sort before them,
   * and change often.
   */
  KeyRange followed() {
    return KeyRange.between(definition(), plan() + "\0");
  }

  String member(String member) {
    return members() + member;
  }

  /** It lies outside the shard's prefix, because a grant cannot use its own token. */
  String owner(int shard) {
    return owners() + shard;
  }

  String data() {
    return root() + "data/";
  }

  String data(int shard) {
    return data() + shard + "/";
  }

  String fence(int shard) {
    return root() + shard;
  }

  String setUpLock() {
    return root() + "set-up";
  }

  String subject() {
    return "shard group '" + name + "'";
  }
}
