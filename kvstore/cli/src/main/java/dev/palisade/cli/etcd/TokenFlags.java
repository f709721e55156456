package dev.palisade.cli.etcd;

import dev.palisade.kv.etcd.auth.LoginLife;
import dev.palisade.kv.server.config.ConfigKey;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Translates the flags for the tokens of logins. Clients do not look into a token, so Palisade's
 * own serve for both of etcd's kinds, and only their life differs.
 */
record TokenFlags(GivenFlags given, TranslatedSettings settings) {
  private static final String FORM = "simple, or jwt with options as in jwt,priv-key=FILE,ttl=10m";

  void translate() {
    FlagValue flag = given.get("auth-token", "simple");
    List<String> items = flag.items();
    Map<String, String> options = new TreeMap<>();
    for (String item : items.subList(1, items.size())) {
      String[] pair = item.split("=", -1);
      if (pair.length != 2 || options.put(pair[0], pair[1]) != null) {
        throw flag.invalid(FORM);
      }
    }
    options.values().removeIf(String::isEmpty);
    switch (items.getFirst()) {
      case "simple" -> simple();
      case "jwt" -> signed(flag, options);
      default -> throw flag.invalid(FORM);
    }
  }

  private void simple() {
    FlagValue life = given.get("auth-token-ttl", "0");
    long seconds = LoginLife.USUAL.time().toSeconds();
    String rule = "a login lasts %d s after its last use".formatted(seconds);
    if (life.number() > seconds) {
      settings.warn("ignoring %s: %s".formatted(life.source(), rule));
    } else if (life.number() != 0 && life.number() < seconds) {
      throw life.refused(rule + "; remove the flag to accept that");
    }
  }

  /** As in etcd, {@code auth-token-ttl} does not count here. */
  private void signed(FlagValue flag, Map<String, String> options) {
    if (!options.containsKey("priv-key")) {
      throw flag.refused(
          "without priv-key, clients bring JWTs that another program has signed, and Palisade accepts"
              + " none; give them passwords or certificates, and remove the flag");
    }
    FlagValue ttl = new FlagValue(options.getOrDefault("ttl", "5m"), "ttl in " + flag.source());
    settings.setWithin(ConfigKey.LOGIN_SECONDS, ttl.duration().toSeconds(), ttl);
    settings.warn(
        ("%s asks for JWTs, but a login gets a token of Palisade, which ends after %s s; the keys"
                + " are not used, and a JWT that another program has signed is refused")
            .formatted(flag.source(), settings.values().get(ConfigKey.LOGIN_SECONDS.key())));
  }
}
