package dev.palisade.kv.server.config;

import dev.palisade.kv.access.Credential.Bcrypt;
import dev.palisade.kv.etcd.auth.LoginLife;
import java.time.Duration;

/** How a node answers the calls of etcd's API. */
public record EtcdSettings(
    int bcryptCost,
    LoginLife loginLife,
    boolean savesEtcdFiles,
    long watchProgressMillis,
    boolean isStrict) {
  static EtcdSettings read(GivenSettings given) {
    int cost = (int) given.number(ConfigKey.BCRYPT_COST);
    if (cost != 0) {
      given.requireWithin(ConfigKey.BCRYPT_COST, cost, Bcrypt.LEAST_COST, Bcrypt.MOST_COST);
    }
    long seconds = given.number(ConfigKey.LOGIN_SECONDS);
    return new EtcdSettings(
        cost,
        seconds == 0 ? LoginLife.USUAL : new LoginLife(Duration.ofSeconds(seconds), true),
        given.word(ConfigKey.ETCD_SNAPSHOT_FORMAT).equals("etcd"),
        given.number(ConfigKey.WATCH_PROGRESS_MILLIS),
        given.isTrue(ConfigKey.ETCD_STRICT));
  }
}
