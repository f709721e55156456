package dev.palisade.kv.server.port;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.access.Credential;
import dev.palisade.kv.access.Policy;
import dev.palisade.kv.access.Principal;
import dev.palisade.kv.access.Proof;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class SubjectSpellingsTest {
  private static final String SHOWN = "CN=app,O=Example,C=DE";

  private final SubjectSpellings spellings = new SubjectSpellings();

  @Test
  void anExactSubjectCountsFirstAndThenTheOldestOfTheSameName() {
    String openssl = "C = DE, O = Example, CN = app";

    assertThat(ownerAmong("no=subject", "CN=app")).isEmpty();
    assertThat(ownerAmong("no=subject", openssl, "/C=DE/O=Example/CN=app")).isEqualTo(openssl);
    assertThat(ownerAmong(openssl, SHOWN)).isEqualTo(SHOWN);
  }

  /** Each principal is named after its subject. */
  private String ownerAmong(String... subjects) {
    TreeMap<String, Principal> principals = new TreeMap<>();
    for (String subject : subjects) {
      Credential credential = new Credential.Certificate(principals.size() + 1L, subject);
      principals.put(subject, new Principal(subject, List.of(), List.of(credential)));
    }
    Policy policy = new Policy(true, new TreeMap<>(), principals);
    return policy.callerOf(spellings.respell(new Proof.Certificate(SHOWN), policy)).owner();
  }
}
