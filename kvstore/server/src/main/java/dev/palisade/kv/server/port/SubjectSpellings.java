package dev.palisade.kv.server.port;

import dev.palisade.kv.access.Credential;
import dev.palisade.kv.access.Policy;
import dev.palisade.kv.access.Proof;
import dev.palisade.kv.edge.wire.SubjectName;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Gives a shown subject the spelling that a principal's credential has for the same name, because
 * the state compares texts. Of several such credentials, one with the exact text counts, and
 * otherwise the oldest. Thread-safe.
 */
public final class SubjectSpellings {
  private record Index(Policy policy, Map<SubjectName, String> spellings) {}

  private volatile Index index = new Index(Policy.OPEN, Map.of());

  public Proof respell(Proof shown, Policy policy) {
    if (!(shown instanceof Proof.Certificate(var subject, var commonName))
        || !SubjectName.isSubject(subject)
        || policy.isKnown(policy.callerOf(new Proof.Certificate(subject)))) {
      return shown;
    }
    Index known = index;
    if (known.policy() != policy) {
      known = new Index(policy, spellingsIn(policy));
      index = known;
    }
    if (known.spellings().isEmpty()) {
      return shown;
    }
    try {
      return new Proof.Certificate(
          known.spellings().getOrDefault(SubjectName.of(subject), subject), commonName);
    } catch (IllegalArgumentException unreadable) {
      return shown;
    }
  }

  private static Map<SubjectName, String> spellingsIn(Policy policy) {
    Map<SubjectName, String> spellings = new HashMap<>();
    policy.principals().stream()
        .flatMap(principal -> principal.credentials().stream())
        .sorted(Comparator.comparingLong(Credential::id))
        .forEachOrdered(
            credential -> {
              if (credential instanceof Credential.Certificate(_, var text)) {
                readingsOf(text).forEach(name -> spellings.putIfAbsent(name, text));
              }
            });
    return spellings;
  }

  private static List<SubjectName> readingsOf(String text) {
    try {
      return SubjectName.isSubject(text) ? SubjectName.readingsOf(text) : List.of();
    } catch (IllegalArgumentException ofAnEarlierVersion) {
      return List.of();
    }
  }
}
