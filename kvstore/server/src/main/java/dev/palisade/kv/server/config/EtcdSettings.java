package dev.palisade.kv.server.config;

import dev.palisade.kv.access.Credential.Bcrypt;

/** How a node answers the calls of etcd's API. */
public record EtcdSettings(int bcryptCost, boolean savesEtcdFiles, long watchProgressMillis) {
  static EtcdSettings read(GivenSettings given) {
    int cost = (int) given.number(ConfigKey.BCRYPT_COST);
    if (cost != 0) {
      given.requireWithin(ConfigKey.BCRYPT_COST, cost, Bcrypt.LEAST_COST, Bcrypt.MOST_COST);
    }
    return new EtcdSettings(
        cost,
        given.word(ConfigKey.ETCD_SNAPSHOT_FORMAT).equals("etcd"),
        given.number(ConfigKey.WATCH_PROGRESS_MILLIS));
  }
}
